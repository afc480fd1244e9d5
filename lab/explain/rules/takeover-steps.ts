import type { Step } from '../../results/cluster/cluster-facts.ts';
import { disagreementsIn } from '../../results/as-written.ts';
import { isClientPhase } from '../../results/phases.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { Claim } from '../claim.ts';
import {
  begunMsOf,
  before,
  between,
  faultOrCommand,
  lastMs,
  longWaitMs,
  matches,
  nextMs,
  promotion,
  repairOrCommand,
  type Pattern,
} from '../evidence/events.ts';
import { inFilesOf, joinNotes, settingOf, settingsOf } from '../evidence/settings.ts';
import { clockErrorMs, type Stall } from '../evidence/stall.ts';
import { idleSpans, lengthOf, nextDownMs, type Span } from '../evidence/states.ts';
import { endsStep, takeoversIn, type Takeover, describedTakeovers } from '../evidence/takeovers.ts';
import { seesDetection } from '../evidence/run.ts';
import { isFromReplica } from '../../results/state/replica-state.ts';

/**
 * The steps of a takeover, up to the start of the service. Each lasts from the end of the previous one to the
 * event that ends it.
 */
export function takeoverSteps(stall: Stall): Claim[] {
  return takeoversIn(stall).flatMap((takeover) => followTakeover(takeover, stall).claims);
}

/** A step that ended this long before its takeover's stall began took none of the client's time. */
const lookBackMs = 60_000;

export interface FollowedTakeover {
  claims: Claim[];
  /** When the last step that was observed ended. */
  doneMs: number;
  /** The steps after that one. */
  unobserved: string[];
}

export function followTakeover(takeover: Takeover, stall: Stall): FollowedTakeover {
  const isFirst = takeover.fromMs === stall.startMs;
  const events = between(
    stall,
    takeover.fromMs - (isFirst ? lookBackMs : 0),
    Infinity,
    ({ atMs, uncertaintyMs }) => atMs - uncertaintyMs <= takeover.toMs,
  );
  const claims: Claim[] = [];
  let doneMs = takeover.fromMs;
  let unobserved: string[] = [];
  for (const step of serverStepsOf(takeover, stall)) {
    const end = endOf(step, doneMs, takeover, events, stall);
    if (end === undefined) {
      // A later takeover skips the steps that it does not need.
      if (isFirst) unobserved.push(step.name);
      continue;
    }
    const span = { fromMs: doneMs, toMs: Math.min(Math.max(doneMs, end.atMs), stall.endMs) };
    const rejoin = rejoinIn(span, end, stall);
    if (rejoin !== undefined) claims.push(rejoin);
    const ownSpan = { ...span, fromMs: rejoin?.toMs ?? span.fromMs };
    const claim = claimFor(step, end, withoutExcess(step, ownSpan, stall), stall);
    claims.push({ ...claim, server: takeover.to, step: { ...claim.step, includes: unobserved } });
    doneMs = span.toMs;
    unobserved = [];
  }
  return { claims, doneMs, unobserved };
}

/** A manager starts the next resource of a group within this time, if nothing holds it up. */
const nextActionMs = 500;

/**
 * When a server joins, a manager may probe every resource there before it starts that resource anywhere. Returns
 * the part of a step that passed in this way, before its action began.
 */
function rejoinIn({ fromMs, toMs }: Span, end: TimelineEvent, stall: Stall): Claim | undefined {
  if (!stall.manager.probesResources || end.kind === 'resource-starting') return undefined;
  const [begun] = between(stall, fromMs, toMs, { kind: 'resource-starting', node: end.node });
  if (begun === undefined) return undefined;
  const previousMs = lastMs(stall, fromMs, { kind: 'resource-starting', node: end.node });
  const joined = before(stall, begun.atMs, { kind: 'peer-active', node: end.node });
  const waitMs = begun.atMs - fromMs;
  const hasJustJoined = joined !== undefined && joined.atMs > previousMs && previousMs > stall.startMs;
  const isInterrupted =
    nextMs(stall, previousMs, { kind: 'resource-stopping' }) < begun.atMs ||
    nextDownMs(stall, end.node ?? '', previousMs) < begun.atMs;
  if (!hasJustJoined || isInterrupted || waitMs < nextActionMs || waitMs > longestPauseMs) return undefined;
  const span = { fromMs, toMs: begun.atMs };
  return {
    ...span,
    strength: 'step',
    phase: 'peer-probe',
    server: joined.subject,
    event: begun,
    isRoutine: true,
  };
}

/** Returns the first event that ends a step once its turn has come, or else the last one before that. */
function endOf(
  step: Step,
  turnMs: number,
  { to }: Takeover,
  events: readonly TimelineEvent[],
  { client }: Stall,
): TimelineEvent | undefined {
  const ends = events.filter((event) => endsStep(step, event, client));
  const inTurn = ends.filter(({ atMs }) => atMs >= turnMs);
  // An attempt that has failed does not end the promotion.
  const promoted =
    step.name === 'promote'
      ? events.findLast((each) => each.node === to && matches(each, promotion))
      : undefined;
  return inTurn.find(({ atMs }) => atMs >= (promoted?.atMs ?? 0) - clockErrorMs) ?? inTurn[0] ?? ends.at(-1);
}

/** If a server is fenced while it is still a member, nobody waits for the detection of its failure. */
function serverStepsOf({ steps, fromMs, toMs, to }: Takeover, stall: Stall): Step[] {
  const [first] = between(stall, fromMs - lookBackMs, toMs, { kind: ['peer-dead', 'fenced'] }).filter(
    ({ atMs, kind }) => atMs >= fromMs || kind === 'peer-dead',
  );
  const skipsDetection = first?.kind === 'fenced' && stall.manager.fencesMembers;
  const own = steps.filter(({ name }) => !isClientPhase(name) && !(skipsDetection && name === 'detect'));
  // The steps lack the promotion if the data was expected to stay where it was.
  const lacksPromotion =
    own.every(({ name }) => name !== 'promote') &&
    between(stall, fromMs, toMs, promotion).some((each) => each.node === to && isFromReplica(each));
  const promote = { name: 'promote', ends: [{ kind: 'promoted', node: to }] };
  return own.flatMap((step) => (lacksPromotion && step.name === 'mount' ? [promote, step] : [step]));
}

/**
 * Leaves out the beginning of a step if the step cannot account for it. Less than `longWaitMs` is put down to
 * a slow machine.
 */
function withoutExcess(step: Step, span: Span, stall: Stall): Span {
  const earliestMs = Math.min(span.toMs, earliestStartMs(step.name, span, stall));
  return earliestMs - span.fromMs < longWaitMs ? span : { fromMs: earliestMs, toMs: span.toMs };
}

/** A manager that logs its actions does not pause for longer than this between two of them. */
const longestPauseMs = 10_000;
/**
 * The user's script for a takeover may have to wait this long for DRBD to drop its peer (ping-int, ping-timeout, and
 * its own retry).
 */
const longestScriptMs = 15_000;
/** heartbeat begins a release while DRBD's resync still blocks writes, which takes up to this long. */
const longestHoldUpMs = 10_000;

function earliestStartMs(name: string, span: Span, stall: Stall): number {
  const { fromMs, toMs } = span;
  const { detectionMs } = stall.cluster;
  const { handoverShare, logsOfResources } = stall.manager;
  if (name === 'detect' || (name === 'release' && handoverShare !== undefined)) {
    // A manager that has just started waits for other timers.
    const hasRestarted =
      nextMs(stall, fromMs, { kind: 'manager-started' }, { shows: 'manager-begun' }) < toMs - longWaitMs;
    if (hasRestarted) return toMs;
    return detectionMs === null ? silentSinceMs(span, stall) : toMs - detectionMs;
  }
  if (name === 'held-up') return lengthOf(span) > longestHoldUpMs || fromMs > stall.startMs ? toMs : fromMs;
  if (name === 'fence') return Math.max(fencingBeganMs(span, stall), repairMs(span, stall));
  if (logsOfResources === 'takeover') return lengthOf(span) > longestScriptMs ? toMs : repairMs(span, stall);
  // Unless a stack describes the steps, or lab sees the detection, there may be others before this one.
  const isGuessed = describedTakeovers(stall).length === 0 && !seesDetection(stall);
  const mayHideOthers = stall.kind !== 'built' || isGuessed;
  if (logsOfResources === 'nothing' && mayHideOthers && !isSeenToBegin(name, span, stall)) return toMs;
  const runsOnItsOwn =
    ['manager-restart', 'form'].includes(name) || lastMs(stall, toMs, { kind: 'vm-started' }) > 0;
  if (logsOfResources === 'nothing' || runsOnItsOwn) return repairMs(span, stall);
  return idleSpans(stall, span).findLast((idle) => lengthOf(idle) > longestPauseMs)?.toMs ?? fromMs;
}

/**
 * If the timers of a real cluster are not known, only a server that has stopped answering lab shows when its
 * detection began.
 */
function silentSinceMs({ toMs }: Span, stall: Stall): number {
  if (stall.kind === 'built') return -Infinity;
  const contact = before(stall, toMs, { kind: ['contact-lost', 'contact-regained'], node: stall.holder });
  return contact?.kind === 'contact-lost' ? contact.atMs : toMs;
}

/** If the manager logs nothing that lab understands, it sees only the end of the other steps. */
const beginnings: Partial<Record<string, Pattern>> = {
  decide: { shows: 'may-promote' },
  promote: { shows: 'services-starting' },
  mount: promotion,
};

function isSeenToBegin(name: string, { fromMs }: Span, stall: Stall): boolean {
  const beginning = beginnings[name];
  return beginning !== undefined && between(stall, fromMs - 1000, fromMs + 1000, beginning).length > 0;
}

function fencingBeganMs({ fromMs, toMs }: Span, stall: Stall): number {
  return between(stall, fromMs - lookBackMs, toMs, { shows: 'to-be-fenced' })[0]?.atMs ?? fromMs;
}

/**
 * If a step ends just after a repair or a command, it may have been waiting for that. Returns when that
 * action began.
 */
function repairMs({ fromMs, toMs }: Span, stall: Stall): number {
  const action = before(stall, toMs + 1000, repairOrCommand);
  return action !== undefined && action.atMs > toMs - longWaitMs ? begunMsOf(stall, action) : fromMs;
}

function claimFor(step: Step, end: TimelineEvent, span: Span, stall: Stall): Claim {
  const { name, setting: settingName, timer, shorten } = step;
  const claim = { ...span, strength: 'step', phase: name, event: end, isRoutine: true } as const;
  if (!hasDecided(step, span, stall)) return { ...claim, step: {} };
  const details = {
    ...(settingName !== undefined && { setting: settingName }),
    ...(timer && { timer }),
    ...(shorten && { shorten }),
  };
  return { ...claim, setting: citationOf(step, end, span, stall), step: details };
}

/** Returns false if the setting that the stack names for a step did not determine its length in this run. */
function hasDecided({ name, setting }: Step, span: Span, stall: Stall): boolean {
  if (setting === 'autoFailback')
    return (
      lastMs(stall, span.toMs, faultOrCommand) <=
      lastMs(stall, span.toMs, { kind: ['peer-active', 'fault-lifted'] })
    );
  // Nothing logs which line of the user's script was slow.
  const isScript = stall.manager.logsOfResources === 'takeover' && name !== 'detect' && name !== 'release';
  return !isScript || lengthOf(span) < longWaitMs;
}

function citationOf(
  { name, setting, governedBy }: Step,
  end: TimelineEvent,
  span: Span,
  stall: Stall,
): string | undefined {
  if (name === 'other-resources') return startedResourcesIn(span, stall) ?? governedBy;
  if (setting === undefined) return governedBy;
  if (governedBy === undefined || disagreementsIn(stall.settings).includes(setting))
    return settingOf(stall, [setting]);
  const { token, consensus } = stall.settings;
  const isMostlyConsensus =
    setting === 'token' && Number(consensus) > 2 * Number(token) && lengthOf(span) > Number(consensus);
  if (isMostlyConsensus) return settingsOf(stall, ['consensus', 'token']);
  return end.kind === 'became-master' ? inFilesOf(stall, end.node ?? '', governedBy) : governedBy;
}

/** Names all resources that start during a step, if the last one does not account for it. */
function startedResourcesIn({ fromMs, toMs }: Span, stall: Stall): string | undefined {
  const starts = between(stall, fromMs, toMs, { kind: 'resource-starting' }).filter(
    ({ atMs }) => atMs < toMs,
  );
  const earlierMs = (starts.at(-1)?.atMs ?? 0) - (starts[0]?.atMs ?? 0);
  if (earlierMs < longWaitMs) return undefined;
  return joinNotes(
    ...new Set(starts.map(({ subject }) => subject)),
    settingOf(stall, ['property.batch-limit']),
  );
}
