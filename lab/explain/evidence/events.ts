import type { TimelineEvent } from '../../results/events/timeline.ts';
import { replicaShows } from '../../software/replications.ts';
import { isFromReplica } from '../../results/state/replica-state.ts';

interface WithEvents {
  /** In order of time. */
  events: readonly TimelineEvent[];
}

/**
 * A wait of this length needs an explanation. Anything shorter may be the normal pace of a cluster or a
 * client.
 */
export const longWaitMs = 5000;

/** The values that the fields of an event must have. If a list is given, any of its values matches. */
type Fields = { [Name in keyof TimelineEvent]?: TimelineEvent[Name] | readonly TimelineEvent[Name][] };
export type Pattern = Fields | ((event: TimelineEvent) => boolean);

export function matches(event: TimelineEvent, ...patterns: Pattern[]): boolean {
  return patterns.some((pattern) =>
    typeof pattern === 'function' ? pattern(event) : hasFields(event, pattern),
  );
}

function hasFields(event: TimelineEvent, fields: Fields): boolean {
  return (Object.keys(fields) as (keyof Fields)[]).every((name) => {
    const wanted = fields[name];
    return Array.isArray(wanted) ? wanted.includes(event[name]) : wanted === event[name];
  });
}

/** Counts the events before the first that is not early, by bisection. Rules ask this for every event. */
function countEarly({ events }: WithEvents, isEarly: (atMs: number) => boolean): number {
  let low = 0;
  let high = events.length;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (isEarly(events[middle]?.atMs ?? Infinity)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the events from `fromMs` to `toMs` that match one of the patterns. */
export function between(
  run: WithEvents,
  fromMs: number,
  toMs: number,
  ...patterns: Pattern[]
): TimelineEvent[] {
  const start = countEarly(run, (ms) => ms < fromMs);
  const end = countEarly(run, (ms) => ms <= toMs);
  return run.events.slice(start, end).filter((event) => matches(event, ...patterns));
}

/** Returns the first event after a moment that matches one of the patterns. */
export function after(run: WithEvents, atMs: number, ...patterns: Pattern[]): TimelineEvent | undefined {
  const later = run.events.slice(countEarly(run, (ms) => ms <= atMs));
  return later.find((event) => matches(event, ...patterns));
}

/** Returns the last event before a moment that matches one of the patterns. */
export function before(run: WithEvents, atMs: number, ...patterns: Pattern[]): TimelineEvent | undefined {
  const end = countEarly(run, (ms) => ms < atMs);
  return run.events.slice(0, end).findLast((event) => matches(event, ...patterns));
}

/** Returns the time of the event that `after` finds; Infinity if none follows. */
export const nextMs = (...query: Parameters<typeof after>): number => after(...query)?.atMs ?? Infinity;

/** Returns the time of the event that `before` finds; -Infinity if there was none. */
export const lastMs = (...query: Parameters<typeof before>): number => before(...query)?.atMs ?? -Infinity;

/** Matches an injected fault, or an operator's command (`order`). */
export const faultOrCommand: Pattern = { kind: ['fault-injected', 'order'] };

/** Matches everything by which the scenario may end an outage. */
export const repairOrCommand: Pattern = { source: 'lab', kind: ['fault-lifted', 'powered-on', 'order'] };

/**
 * Matches what the cluster manager does or notices, but not its plain log lines, and not its reports about
 * single links.
 */
export const managerActivity: Pattern = ({ source, kind }) =>
  source === 'cluster' && kind !== 'log' && !kind.startsWith('link-');

/** Matches a real promotion. A server also reports the role that it has when lab begins to watch it. */
export const promotion: Pattern = (event) =>
  event.kind === 'promoted' && event.shows !== 'as-found' && !replicaShows(event, 'initial-state');

/** Without replicas, the mount of a shared disk, or else the service address, stands in for a promotion. */
export const hasReplicaEvents = ({ events }: WithEvents): boolean => events.some(isFromReplica);

/**
 * Returns when an action of the scenario began. An `order` marks the end of a command, and a `step` with the
 * same text its start.
 */
export function begunMsOf(run: WithEvents, { kind, atMs, text }: TimelineEvent): number {
  if (kind !== 'order') return atMs;
  return before(run, atMs, { kind: 'step', text })?.atMs ?? atMs;
}

/** Returns when the last fault or command before a moment began; 0 if there was none. */
export function lastTriggerMs(run: WithEvents, atMs: number): number {
  const begun = between(run, 0, Infinity, faultOrCommand).map((each) => begunMsOf(run, each));
  return Math.max(0, ...begun.filter((ms) => ms < atMs));
}
