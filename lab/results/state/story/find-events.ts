import { reasonsIn, type Reason } from '../../log-lines.ts';
import type { TimelineEvent } from '../../timeline.ts';
import { isActive, serversThat, type ClusterState, type ServerState } from '../cluster-state.ts';
import { longMs, type Run } from './happening.ts';

/** The values that the fields of an event must have. A list stands for any of its values. */
type Fields = { [Name in keyof TimelineEvent]?: TimelineEvent[Name] | readonly TimelineEvent[Name][] };
export type Pattern = Fields | ((event: TimelineEvent) => boolean);

export function matches(event: TimelineEvent, pattern: Pattern): boolean {
  if (typeof pattern === 'function') return pattern(event);
  return (Object.keys(pattern) as (keyof Fields)[]).every((name) => {
    const wanted = pattern[name];
    return Array.isArray(wanted) ? wanted.includes(event[name]) : wanted === event[name];
  });
}

/** Returns the first event after a moment that matches one of the patterns. */
export const after = (run: Run, atMs: number, ...patterns: Pattern[]): TimelineEvent | undefined =>
  run.events.find((event) => event.atMs > atMs && patterns.some((each) => matches(event, each)));

/** Returns the last event before a moment that matches one of the patterns. */
export const before = (run: Run, atMs: number, ...patterns: Pattern[]): TimelineEvent | undefined =>
  run.events.findLast((event) => event.atMs < atMs && patterns.some((each) => matches(event, each)));

/** Returns the time of that event; Infinity if none follows. */
export const nextMs = (...query: Parameters<typeof after>): number => after(...query)?.atMs ?? Infinity;

/** Returns the time of that event; -Infinity if there was none. */
export const lastMs = (...query: Parameters<typeof before>): number => before(...query)?.atMs ?? -Infinity;

/** The scenario breaks or orders something. */
export const triggers: Pattern = { kind: ['fault-injected', 'order'] };

/** The cluster manager does something, and does not just log. */
export const work: Pattern = ({ source, kind }) => source === 'cluster' && kind !== 'log';

/** Returns the state of the cluster just before a moment. */
export const stateAt = ({ history }: Run, atMs: number): ClusterState =>
  history.findLast(({ event }) => event.atMs < atMs)?.state ?? { servers: {} };

export const serverAt = (run: Run, node: string, atMs: number): ServerState | undefined =>
  stateAt(run, atMs).servers[node];

/** Tells whether a server had the service shortly before a moment. It may let go before it logs why. */
export const hadService = (run: Run, node: string, atMs: number): boolean =>
  serversThat(stateAt(run, atMs - 1000), isActive).includes(node);

export const isServed = (run: Run, atMs: number): boolean =>
  serversThat(stateAt(run, atMs), isActive).length > 0;

/** Returns when a server next stops running; Infinity if it does not. */
export const downAfter = ({ history }: Run, node: string, atMs: number): number =>
  history.find(({ event, state }) => event.atMs > atMs && state.servers[node]?.power !== 'up')?.event.atMs ??
  Infinity;

/** Returns what a server, or any server, logged in a time about what went wrong. */
export function quotesOf(
  run: Run,
  node: string | undefined,
  [fromMs, toMs]: readonly [number, number],
  { resource, program = /^/ }: { resource?: string; program?: RegExp } = {},
): Reason[] {
  const quotable: Pattern = {
    source: ['cluster', 'kernel'],
    node: node ?? Object.keys(stateAt(run, Infinity).servers),
    // Other events are lines of the story themselves.
    kind: ['log', 'replication-silent', 'resource-failed', 'fence-failed', 'link-dead'],
  };
  const lines = run.events.filter(
    (event) =>
      event.atMs >= fromMs &&
      event.atMs <= toMs &&
      matches(event, quotable) &&
      !matches(event, { shows: ['barred', 'fault-state', 'failure-expired'] }) &&
      program.test(event.text),
  );
  // Of a long time without an action, the last words count most.
  const isLong = resource === undefined && program.test('') && toMs - fromMs > longMs;
  return reasonsIn(isLong ? lines.reverse() : lines, 6, resource);
}
