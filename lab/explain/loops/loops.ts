import type { EventKind } from '../../results/events/event-kinds.ts';
import { inSeconds } from '../../results/figures.ts';
import { reasonOf, reasonsIn, withoutNumbers, type Quote } from '../../software/log-lines.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import { isFromReplica } from '../../results/state/replica-state.ts';

/** An action that the cluster repeats, while nothing new happens. */
export interface Loop {
  /** The event that begins each round. */
  round: TimelineEvent;
  /** When each round began. */
  timesMs: number[];
  /** True if each round also takes away something that clients need, such as the service address. */
  interruptsService: boolean;
  /** What the software logs in each round. */
  reason: Quote | undefined;
}

/**
 * How often the cluster manager retries before it does something else, e.g. Pacemaker's
 * `migration-threshold`.
 */
export interface RetryLimits {
  resource: number;
  fencing: number;
}

/** A server that resets itself or is fenced this many times is in a loop, whatever else happens in between. */
export const resetsInLoop = 3;

/**
 * Any other action is a loop if it fulfils one of these. Many rounds in a short time may be a service that is
 * slow to get ready.
 */
const loopSizes = [
  { rounds: 10, spanMs: 10_000 },
  { rounds: 5, spanMs: 60_000 },
];

/** A manager that retries more often than this is treated as if it never gave up. */
const mostAwaitedRetries = 100;

/** The events that can begin a round, and how each is put into words. */
const actions: Partial<Record<EventKind, (event: TimelineEvent) => string>> = {
  'reset-itself': ({ subject = 'a server' }) => `${subject} has reset itself`,
  fenced: ({ subject = 'a server' }) => `${subject} has been fenced`,
  'fence-failed': ({ subject = 'a server' }) => `fencing of ${subject} has failed`,
  'manager-started': ({ node = 'a server' }) => `the cluster manager on ${node} has started`,
  'takeover-begun': ({ node = 'a server' }) => `${node} has begun a takeover`,
  'became-master': ({ node = 'a server' }) => `${node} has become the master`,
  'resource-starting': ({ node = 'a server', subject = 'a resource' }) => `${node} has started ${subject}`,
};

const interruptions: readonly EventKind[] = ['address-removed', 'unmounted', 'demoted', 'grace-begun'];

/**
 * Returns true for what servers and fence devices do. Log lines, and what clients and the network do, are not
 * actions.
 */
export function isClusterAction(event: TimelineEvent): boolean {
  const { source, kind } = event;
  if (kind === 'log' || source === 'lab') return false;
  if (kind in actions || interruptions.includes(kind)) return true;
  return source === 'cluster' || isFromReplica(event) || kind === 'resync-finished';
}

/** Returns true for a fault, its end, or an operator's command (`order`). Any of them may end a loop. */
export function isLabAction({ source, kind }: TimelineEvent): boolean {
  return source === 'lab' && (kind === 'order' || kind.startsWith('fault-'));
}

/**
 * Returns the loop that the cluster was in at the last of these events.
 * @param events everything since lab's last fault or command, in order of time
 */
export function loopIn(events: readonly TimelineEvent[], limits?: RetryLimits): Loop | undefined {
  const ofReboots = rebootLoopIn(events, resetsInLoop);
  if (ofReboots !== undefined) return ofReboots;

  const repeated = sinceLastNewAction(events);
  const candidates = sameActions(repeated.filter(({ kind }) => kind in actions));
  const endless = candidates.find((rounds) => isEndless(rounds, limits));
  if (endless === undefined) return undefined;
  // A resource that fails makes others restart with it. Name the one that fails.
  const failing = failingResources(repeated);
  const culprit = candidates.find(
    (rounds) => rounds.length >= endless.length - 1 && failing.includes(rounds[0]?.subject ?? ''),
  );
  return loopOf(culprit ?? endless, repeated);
}

/** Returns a loop if one server has reset itself, or has been fenced, at least this many times. */
export function rebootLoopIn(events: readonly TimelineEvent[], times: number): Loop | undefined {
  const rounds = sameActions(rebootsIn(events)).find(({ length }) => length >= times);
  return rounds && loopOf(rounds, events);
}

/** One fencing may use several devices, so a server must have been back before it counts as fenced again. */
function rebootsIn(events: readonly TimelineEvent[]): TimelineEvent[] {
  const fencedSinceMs = new Map<string | undefined, number>();
  const reboots: TimelineEvent[] = [];
  for (const event of events.filter(isClusterAction)) {
    const { kind, node, subject, atMs } = event;
    if (atMs > (fencedSinceMs.get(node) ?? Infinity)) fencedSinceMs.delete(node);
    const isNewFencing = kind === 'fenced' && !fencedSinceMs.has(subject);
    if (isNewFencing) fencedSinceMs.set(subject, atMs);
    if (isNewFencing || kind === 'reset-itself') reboots.push(event);
  }
  return reboots;
}

/** Returns true if the next round is long overdue. */
export function hasEnded({ timesMs }: Loop, nowMs: number): boolean {
  const gapsMs = timesMs.slice(1).map((ms, n) => ms - (timesMs[n] ?? ms));
  const patienceMs = Math.max(5000, 3 * Math.max(...gapsMs));
  return nowMs > (timesMs.at(-1) ?? 0) + patienceMs;
}

/** Returns true if each round of the loop reboots a server. */
export function rebootsServer({ round }: Loop): boolean {
  return round.kind === 'reset-itself' || round.kind === 'fenced';
}

/** Says what repeats, how often, and with which message. The result is a clause that can follow "because". */
export function loopInWords({ round, timesMs, reason }: Loop): string {
  const action = actions[round.kind]?.(round) ?? round.text;
  const intervalMs = spanOf(timesMs) / (timesMs.length - 1);
  const repetition = `${action} ${timesMs.length} times, once every ${inSeconds(intervalMs)}`;
  if (reason === undefined) return `${repetition}; lab found no reason in the logs`;
  const program = reason.program === '' ? '' : `${reason.program}: `;
  return `${repetition}; each time, ${reason.node} logged “${program}${reason.text.replace(/\.$/, '')}”`;
}

function identityOf({ source, node, kind, subject, text }: TimelineEvent): string {
  // heartbeat runs one script for several resources, such as IPaddr for each address. Only its arguments tell
  // them apart.
  const details = kind === 'resource-starting' ? text : '';
  return JSON.stringify([source, node, kind, subject, details]);
}

const sameActions = (events: readonly TimelineEvent[]): TimelineEvent[][] => [
  ...Map.groupBy(events, identityOf).values(),
];

const spanOf = (timesMs: readonly number[]): number => (timesMs.at(-1) ?? 0) - (timesMs[0] ?? 0);

/** Returns the events after the last action that the cluster took for the first time. */
function sinceLastNewAction(events: readonly TimelineEvent[]): TimelineEvent[] {
  const known = new Set<string>();
  let lastNew = -1;
  for (const [n, event] of events.entries()) {
    if (!isClusterAction(event)) continue;
    const identity = identityOf(event);
    if (!known.has(identity)) lastNew = n;
    known.add(identity);
  }
  return events.slice(lastNew + 1);
}

function isEndless(rounds: readonly TimelineEvent[], limits: RetryLimits | undefined): boolean {
  const retries = rounds[0]?.kind === 'fence-failed' ? limits?.fencing : limits?.resource;
  const mayStillGiveUp = retries !== undefined && retries <= mostAwaitedRetries && rounds.length <= retries;
  if (mayStillGiveUp) return false;
  const spanMs = spanOf(rounds.map(({ atMs }) => atMs));
  return loopSizes.some((size) => rounds.length >= size.rounds && spanMs >= size.spanMs);
}

function failingResources(events: readonly TimelineEvent[]): string[] {
  return events.flatMap(({ kind, shows, subject, resource }) => {
    if (kind === 'resource-failed') return subject ?? [];
    return shows === 'monitor-failed' ? (resource ?? []) : [];
  });
}

function loopOf(rounds: readonly TimelineEvent[], events: readonly TimelineEvent[]): Loop | undefined {
  const [round] = rounds;
  if (round === undefined) return undefined;
  // The last round has only just begun, so what belongs to every round has been seen once less.
  const isInEveryRound = ({ length }: readonly unknown[]): boolean => length >= rounds.length - 1;
  const lines = events.filter(({ kind }) => kind === 'log' || kind === 'resource-failed');
  const sameLines = Map.groupBy(lines, ({ node = '', text }) => `${node} ${withoutNumbers(text)}`);
  const recurringLines = [...sameLines.values()].filter(isInEveryRound).flatMap((same) => same.slice(0, 1));
  return {
    round,
    timesMs: rounds.map(({ atMs }) => atMs),
    interruptsService: sameActions(events.filter(({ kind }) => interruptions.includes(kind))).some(
      isInEveryRound,
    ),
    reason: reasonAmong(recurringLines, round),
  };
}

function reasonAmong(lines: readonly TimelineEvent[], round: TimelineEvent): Quote | undefined {
  if (round.kind === 'fenced') {
    // Each boot logs the same complaints, so only a failed operation of that server can explain its fencing.
    const failure = lines.find(({ kind, node }) => kind === 'resource-failed' && node === round.subject);
    return failure && reasonOf(failure);
  }
  const resource = round.kind === 'resource-starting' ? round.subject : undefined;
  return reasonsIn(lines, Infinity, resource).find(({ isTrouble }) => isTrouble);
}
