import type { Step, StepEnd, TakeoverSteps } from '../../results/cluster/cluster-facts.ts';
import { isPrimary } from '../../results/state/cluster-state.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import {
  before,
  between,
  hasReplicaEvents,
  longWaitMs,
  matches,
  nextMs,
  promotion,
  type Pattern,
} from './events.ts';
import { clockErrorMs, during, type Stall } from './stall.ts';
import { nextDownMs, serverAt, stateAt, type Span } from './states.ts';
import { seesDetection } from './run.ts';

/** A part of a stall in which one server tries to take the service over. */
export interface Takeover extends Span {
  to: string;
  /** The steps that the stack expects, including those of the clients. */
  steps: readonly Step[];
}

interface Attempt {
  to: string;
  /** The first and the last event that shows it. */
  first: TimelineEvent;
  last: TimelineEvent;
}

const takeoverSigns: Pattern[] = [
  promotion,
  { kind: ['takeover-begun', 'became-master', 'address-added', 'vm-started'] },
  { kind: 'resource-starting', action: 'promote' },
];

const releaseSigns: Pattern = {
  kind: [
    'demoted',
    'address-removed',
    'release-begun',
    'resource-stopping',
    'became-backup',
    'standby-requested',
  ],
};

/**
 * Returns the takeovers during a stall. There are several if one is rolled back, or if its server is lost.
 */
export function takeoversIn(stall: Stall): Takeover[] {
  const attempts = attemptsIn(stall);
  return attempts.map(({ to, first }, n) => {
    const fromMs = attempts[n - 1]?.last.atMs ?? stall.startMs;
    const toMs = attempts[n + 1]?.first.atMs ?? stall.endMs;
    const cause = causeOf(stall, to, { fromMs, toMs: first.atMs });
    return { to, fromMs, toMs, steps: stepsOf(stall, cause, to) };
  });
}

function attemptsIn(stall: Stall): Attempt[] {
  const { holder } = stall;
  const servers = Object.keys(stateAt(stall, Infinity).servers);
  // A restart of one resource on the server that has kept the data is no takeover.
  const keptData = ({ node = '', atMs }: TimelineEvent): boolean =>
    node === holder &&
    atMs <
      Math.min(
        nextMs(stall, stall.startMs - longWaitMs, { kind: 'demoted', node }),
        nextDownMs(stall, node, stall.startMs - longWaitMs),
      );
  const signs = between(stall, stall.startMs, stall.endMs + clockErrorMs, ...takeoverSigns).filter(
    (sign) =>
      (servers.length === 0 || servers.includes(sign.node ?? '')) &&
      !keptData(sign) &&
      sign.shows !== 'as-found',
  );
  const attempts: Attempt[] = [];
  for (const sign of [...unansweredDeath(stall, signs), ...signs]) {
    const current = attempts.at(-1);
    if (current !== undefined && current.to === sign.node && !isRolledBack(stall, current, sign))
      current.last = sign;
    else attempts.push({ to: sign.node ?? '', first: sign, last: sign });
  }
  return attempts;
}

/**
 * Returns the event in which a server declared the holder dead, if that server is not the one that takes over
 * next.
 */
function unansweredDeath(stall: Stall, [first]: readonly TimelineEvent[]): TimelineEvent[] {
  // If the holder answers again, and nothing has happened to it, the client did not wait for the detection.
  const isFenced = during(stall, { kind: ['fenced', 'fence-confirmed', 'fence-failed'] }).length > 0;
  if (
    first === undefined &&
    !stall.open &&
    !isFenced &&
    nextDownMs(stall, stall.holder ?? '', stall.startMs - longWaitMs) > stall.endMs
  )
    return [];
  const deaths = during(stall, { kind: 'peer-dead', subject: stall.holder })
    .filter(({ node }) => node !== stall.holder)
    .filter(({ atMs }) => atMs < (first?.atMs ?? Infinity));
  return deaths.some(({ node }) => node === first?.node) ? [] : deaths.slice(0, 1);
}

function isRolledBack(stall: Stall, { to, last }: Attempt, next: TimelineEvent): boolean {
  // Without replicas, one line is both the address and its stand-in for a promotion.
  if (next.atMs === last.atMs) return false;
  const was = serverAt(stall, to, last.atMs + 0.001);
  const is = serverAt(stall, to, next.atMs);
  const isDemoted = was !== undefined && is !== undefined && isPrimary(was) && !isPrimary(is);
  return isDemoted || nextDownMs(stall, to, last.atMs) < next.atMs;
}

/** @param lead the time until the new server began to start the service */
function causeOf(stall: Stall, to: string, lead: Span): TakeoverSteps['cause'] {
  const happened = (pattern: Pattern): TimelineEvent[] =>
    between(stall, lead.fromMs - longWaitMs, lead.toMs + clockErrorMs, pattern);
  if (happened({ kind: 'manager-restarting', node: to }).length > 0) return 'manager-restart';
  if (happened({ kind: ['fenced', 'fence-confirmed'] }).length > 0) return 'node-lost';
  const [firstSign] = happened(
    (event) =>
      matches(event, { kind: 'peer-dead', node: to }) || (event.node !== to && matches(event, releaseSigns)),
  );
  const isHolderDown =
    nextDownMs(stall, stall.holder ?? '', lead.fromMs - longWaitMs) < (firstSign?.atMs ?? 0);
  if (firstSign?.kind === 'peer-dead' && isHolderDown) return 'node-lost';
  const release = happened(releaseSigns).findLast(({ node }) => node !== to);
  const { handoverShare, detectionEndsWith } = stall.manager;
  const handoverMs =
    handoverShare === undefined ? Infinity : handoverShare * (stall.cluster.detectionMs ?? Infinity);
  // keepalived 1 then waits for one more advertisement before it enters the state of master.
  const decidedMs = happened({ shows: 'master-to-be', node: to }).at(-1)?.atMs ?? lead.toMs;
  if (release !== undefined && decidedMs - release.atMs <= handoverMs) return 'planned';
  const isDeclaredDead =
    before(stall, lead.toMs + clockErrorMs, { kind: ['peer-dead', 'peer-active'], node: to })?.kind ===
    'peer-dead';
  const wouldBeDeclared = seesDetection(stall) && detectionEndsWith !== 'became-master';
  return isDeclaredDead || !wouldBeDeclared ? 'node-lost' : 'planned';
}

/**
 * The stack's steps describe the first service. Other services, and takeovers that the record does not
 * describe, get the usual ones.
 */
function stepsOf(stall: Stall, cause: TakeoverSteps['cause'], to: string): readonly Step[] {
  const fitting = describedTakeovers(stall).filter((each) => each.cause === cause && each.to === to);
  const described = fitting.find(({ from }) => from === stall.holder) ?? fitting[0];
  return described?.steps ?? usualSteps(stall, cause, to);
}

export function describedTakeovers({ cluster, service }: Stall): TakeoverSteps[] {
  return service === undefined || service === cluster.services[0] ? cluster.takeovers : [];
}

function usualSteps(stall: Stall, cause: TakeoverSteps['cause'], node: string): Step[] {
  const first = cause === 'node-lost' ? stepsAfterLoss(stall, node) : [releaseStep(stall, node)];
  const hasRoles = before(stall, Infinity, { kind: 'promoted' }) !== undefined;
  const promote = hasRoles ? [{ name: promotionPhaseOf(stall), ends: [{ kind: 'promoted', node }] }] : [];
  return [...first, ...promote, serveStep(stall, node)];
}

/** A shared disk is mounted instead of promoted, and a service without a disk only gets its address. */
function promotionPhaseOf(stall: Stall): string {
  const standIn = before(stall, Infinity, { kind: 'promoted', source: 'kernel' });
  if (standIn === undefined || hasReplicaEvents(stall)) return 'promote';
  return standIn.subject?.startsWith('/') === true ? 'mount' : 'address';
}

function stepsAfterLoss(stall: Stall, node: string): Step[] {
  const setting = detectionSettingOf(stall);
  const detect = {
    name: 'detect',
    ends: endsOn(node, ['peer-dead', 'became-master']),
    ...(setting !== undefined && { setting }),
  };
  const isFenced = during(stall, { kind: 'fence-confirmed' }).length > 0;
  return isFenced ? [detect, { name: 'fence', ends: [{ kind: 'fence-confirmed' }] }] : [detect];
}

/** Returns the name of the setting that determines when a silent server is declared dead. */
function detectionSettingOf({ cluster, manager }: Stall): string | undefined {
  const described = cluster.takeovers.flatMap(({ steps }) => steps).find(({ name }) => name === 'detect');
  return described?.setting ?? manager.heartbeats?.setting;
}

function releaseStep(stall: Stall, node: string): Step {
  const promotions = during(stall, { node, kind: 'resource-starting', action: 'promote' });
  const promotionBegins = promotions.map(({ kind, text }) => ({ kind, node, text }));
  return {
    name: 'release',
    ends: [...endsOn(node, ['takeover-begun', 'became-master']), ...promotionBegins],
  };
}

function serveStep(stall: Stall, node: string): Step {
  const lastStart = during(stall, { node, kind: ['resource-started', 'serving', 'vm-serving'] }).at(-1);
  if (lastStart === undefined) return { name: 'serve', ends: [{ kind: 'connection-accepted', node }] };
  return { name: 'serve', ends: [{ kind: lastStart.kind, node, text: lastStart.text }] };
}

function endsOn(node: string, kinds: readonly TimelineEvent['kind'][]): StepEnd[] {
  return kinds.map((kind) => ({ kind, node }));
}

/** Returns true if an event ends a step for this client. */
export function endsStep({ ends }: Step, event: TimelineEvent, client: string): boolean {
  return ends.some(
    (end) =>
      end.kind === event.kind &&
      (end.node ?? event.node) === event.node &&
      (end.subject ?? event.subject) === event.subject &&
      (end.text ?? event.text) === event.text &&
      (end.client ?? client) === client,
  );
}
