import type { OutageInspection, Proof, Suspect } from '../../../results/cluster/inspection.ts';
import type { TimelineEvent } from '../../../results/events/timeline.ts';
import { reasonOf } from '../../../software/log-lines.ts';
import { hasAddress, runningServers } from '../../../results/state/cluster-state.ts';
import { listed } from '../../../util/text/counted.ts';
import { stoppedBy, type Claim } from '../../claim.ts';
import { actionsOf, quotesOfAction, reasonAmong, restartedMs } from '../../evidence/actions.ts';
import {
  before,
  between,
  lastMs,
  lastTriggerMs,
  longWaitMs,
  managerActivity,
  nextMs,
  type Pattern,
} from '../../evidence/events.ts';
import { inspectionsDuring } from '../../evidence/inspections.ts';
import { around, quotesOf } from '../../evidence/quotes.ts';
import { citeLines, settingOf } from '../../evidence/settings.ts';
import { atStart, during, type Stall } from '../../evidence/stall.ts';
import { idleSpans, lengthOf, servingAt, stateAt } from '../../evidence/states.ts';
import { exitReasonOf } from '../../../software/pacemaker/log.ts';
import { cleanupAfterFailure, removalOf } from '../../../software/pacemaker/advice.ts';

/** The scheduler logs all lines of a decision within this time. */
const decisionMs = 100;

/**
 * Pacemaker's scheduler leaves the service stopped, and starts it once a constraint, a failure or an
 * attribute is removed.
 */
export function schedulerProof(stall: Stall): Claim[] {
  return inspectionsDuring(stall).flatMap((inspection) => {
    const proofs = inspection.proofs.filter(({ address }) => stall.service?.addresses.includes(address));
    const [proof] = proofs;
    // In a partition, a scheduler only speaks for its own side, and the other side may have the service.
    if (proof === undefined || runningServers(stateAt(stall, inspection.atMs), hasAddress).length > 0)
      return [];
    const [first] = proof.without;
    return {
      fromMs: Math.max(
        lastMs(stall, inspection.atMs, managerActivity),
        lastTriggerMs(stall, inspection.atMs),
      ),
      toMs: provenUntilMs(proof, inspection, stall),
      strength: 'proven',
      because: proofs
        .flatMap((each) => each.without.map((suspect) => suspectInWords(suspect, each)))
        .join(', and '),
      ...failureBehind(proof, inspection, stall),
      server: proof.startsOn,
      resource: first?.resource ?? proof.service,
      setting: first && settingBehind(first, stall),
      remedy: removalOf(proof, proofs.length > 1),
    };
  });
}

/**
 * Returns the reason for a failure that the proof names, and the line in which Pacemaker has banned its
 * resource.
 */
function failureBehind(
  { without }: Proof,
  { atMs }: OutageInspection,
  stall: Stall,
): Pick<Claim, 'reason' | 'event'> {
  const { resource, server, value = '' } = without.find(({ kind }) => kind === 'failure') ?? {};
  if (resource === undefined) return {};
  const [event] = between(stall, stall.startMs - longWaitMs, atMs, { shows: 'barred', resource, server });
  // For a unit of systemd, the exit reason is only a word such as "failed". The program's own message says
  // more.
  if (value.includes(' ')) return { reason: value, event };
  const action = actionsOf(stall).findLast(
    (each) => each.hasFailed && each.resource === resource && each.toMs < atMs,
  );
  return { reason: action && quotesOfAction(action, stall).find(({ isTrouble }) => isTrouble)?.text, event };
}

/** The proof holds until an operator acts, or the service begins to start somewhere. */
function provenUntilMs({ resources }: Proof, { atMs }: OutageInspection, stall: Stall): number {
  const starts: Pattern = ({ kind, action, subject = '' }) =>
    kind === 'resource-starting' && (action === 'promote' || resources.includes(subject));
  return nextMs(stall, atMs, starts, { kind: 'order' });
}

function suspectInWords(
  { kind, name, value, resource, server }: Suspect,
  { service, startsOn }: Proof,
): string {
  switch (kind) {
    case 'failure':
      return `Pacemaker keeps ${resource} off ${server} after its ${name.replace(/ote$/, 'otion')} has failed there`;
    case 'node-attribute':
      return `${server} has the attribute ${name}=${value}`;
    case 'meta-attribute':
      return `${resource} has the meta attribute ${name}=${value}`;
    case 'property':
      return `the cluster has the option ${name}=${value}`;
    case 'location':
      return `the constraint ${name} keeps ${service} from starting on ${startsOn}`;
    case 'dependency':
      return `the constraint ${name} keeps ${service} from starting`;
  }
}

function settingBehind({ kind, name }: Suspect, stall: Stall): string | undefined {
  if (kind === 'property') return settingOf(stall, [`property.${name}`]);
  return kind === 'location' || kind === 'dependency' ? citeLines(stall, name) : undefined;
}

/**
 * Pacemaker logs that it keeps a resource off a server, after too many failures or after an error that it
 * regards as permanent.
 */
export function banAfterFailure(stall: Stall): Claim[] {
  const bans = between(stall, stall.startMs - longWaitMs, stall.endMs, {
    shows: ['barred', 'fatal-failure'],
  });
  return bans.flatMap((ban) => {
    const { resource = '', server, atMs } = ban;
    const toMs = Math.min(
      restartedMs(stall, resource, atMs),
      nextMs(stall, atMs, { kind: 'resource-starting', action: 'promote' }),
    );
    const isRepeated = bans.some(
      (each) => each.atMs < atMs && each.resource === resource && each.server === server,
    );
    // If the resource starts elsewhere at once, the ban costs no time. If the service returns without it, it
    // was not needed.
    const isNeeded = stall.open
      ? servingAt(stall, atMs + longWaitMs).length === 0
      : restartedMs(stall, resource, atMs) <= stall.endMs;
    if (isRepeated || toMs - atMs < longWaitMs || !isNeeded) return [];
    const isPermanent =
      between(stall, atMs - decisionMs, atMs + decisionMs, { shows: 'fatal-failure', resource }).length > 0;
    const failure = before(
      stall,
      atMs + 1,
      { shows: 'monitor-result', resource },
      { kind: 'resource-failed', subject: resource },
    );
    const isNew = before(stall, atMs + decisionMs, { shows: 'monitor-failed', resource }) !== undefined;
    if (failure === undefined && !isNew && !leavesNoServer(ban, bans, stall)) return [];
    const quotes = quotesOf(stall, around(failure?.atMs ?? atMs, 1000, decisionMs), { server, resource });
    const reason =
      exitReasonOf(ban) ??
      reasonAmong(
        quotes.filter(({ isTrouble }) => isTrouble),
        resource,
      );
    const threshold =
      failure?.kind === 'resource-failed'
        ? ['property.start-failure-is-fatal']
        : [`${resource}.migration-threshold`, 'rsc_defaults.migration-threshold'];
    return {
      fromMs: atMs,
      toMs,
      strength: 'stated',
      because: `Pacemaker bans ${resource} from ${server ?? 'all servers'} after its failure`,
      reason,
      server,
      resource,
      event: ban,
      setting: isPermanent ? undefined : settingOf(stall, threshold),
      remedy: cleanupAfterFailure(resource),
    };
  });
}

/**
 * Pacemaker repeats a ban from the past in each decision. It only matters if no server is left for the
 * resource.
 */
function leavesNoServer(
  { resource, atMs }: TimelineEvent,
  bans: readonly TimelineEvent[],
  stall: Stall,
): boolean {
  const decision = bans.filter(
    (each) => each.resource === resource && Math.abs(each.atMs - atMs) < decisionMs,
  );
  return runningServers(stateAt(stall, atMs), ({ declaredDead }) => !declaredDead).every((name) =>
    decision.some(({ server = name }) => server === name),
  );
}

/** Every remaining action of a transition waits for another one, so Pacemaker gives the transition up. */
export function deadlockedPlan(stall: Stall): Claim[] {
  return during(stall, { shows: 'transition-failed' }).map((event) => ({
    fromMs: event.atMs,
    toMs: nextMs(stall, event.atMs, managerActivity),
    strength: 'stated',
    because: 'Pacemaker cannot carry out its plan',
    event,
    quotes: [reasonOf(event)],
  }));
}

/** The scheduler decides to restart resources that have not failed, and names the reason. */
export function plannedRestart(stall: Stall): Claim[] {
  const [stop] = atStart(stall, { kind: 'resource-stopping', node: stall.holder });
  const decidedMs = lastMs(stall, stop?.atMs ?? 0, { shows: 'decided' });
  const lines = between(stall, decidedMs - decisionMs, decidedMs, { shows: 'decided' });
  const restarts = lines.filter(({ action }) => action === 'restart');
  const [first] = restarts;
  if (first === undefined || lines.some(({ action }) => action === 'recover' || action === 'promote'))
    return [];
  const because = `Pacemaker decides to restart ${listed([...new Set(restarts.flatMap(({ resource }) => resource ?? []))], 5)}`;
  const quotes = [
    ...quotesOf(stall, around(first.atMs, decisionMs), { about: ['scheduler'] }),
    reasonOf(first),
  ];
  return [stoppedBy(first, { strength: 'stated', because, resource: first.resource, quotes })];
}

/** The scheduler's last word on the service is a stop. It does not log what forbids a start. */
export function startsNothing(stall: Stall): Claim[] {
  return idleSpans(stall, { fromMs: stall.startMs, toMs: stall.endMs }).flatMap((idle) => {
    if (lengthOf(idle) < 2 * longWaitMs || servingAt(stall, idle.fromMs + longWaitMs).length > 0) return [];
    const decisions = between(stall, stall.startMs - longWaitMs, idle.fromMs + longWaitMs, {
      shows: 'decided',
    });
    const isFinal = ({ resource, action }: (typeof decisions)[number]): boolean =>
      action === 'stop' && decisions.findLast((each) => each.resource === resource)?.action === 'stop';
    const stop = decisions.findLast(isFinal);
    if (stop === undefined) return [];
    const problems = quotesOf(
      stall,
      { fromMs: stall.startMs - longWaitMs, toMs: idle.fromMs + longWaitMs },
      { about: ['probes', 'scheduler'] },
    );
    return {
      ...idle,
      strength: 'symptom',
      because: 'Pacemaker starts the service on no server',
      quotes: [...problems.slice(0, 1), reasonOf(stop)],
    };
  });
}
