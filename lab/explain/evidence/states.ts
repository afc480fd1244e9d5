import {
  hasAddress,
  isActive,
  isPrimary,
  runningServers,
  type ClusterState,
  type ServerState,
} from '../../results/state/cluster-state.ts';
import { blindPeriods, periodsOf } from '../history/history.ts';
import type { Period, TimelineEvent } from '../../results/events/timeline.ts';
import { between, managerActivity } from './events.ts';
import type { Run } from './run.ts';

/** Returns the state of the cluster just before a moment. */
export function stateAt({ history }: Run, atMs: number): ClusterState {
  return history.findLast(({ event }) => event.atMs < atMs)?.state ?? { servers: {} };
}

export const serverAt = (run: Run, node: string, atMs: number): ServerState | undefined =>
  stateAt(run, atMs).servers[node];

/**
 * Returns true if a server has the data and the address. A virtual machine's address is not seen, so
 * answering a client counts too.
 */
export const hasService = (server: ServerState): boolean =>
  isActive(server) || (isPrimary(server) && hasAddress(server));

export const servingAt = (run: Run, atMs: number): string[] => runningServers(stateAt(run, atMs), hasService);

/** Returns when a server next stops running; Infinity if it does not. */
export function nextDownMs({ history }: Run, node: string, atMs: number): number {
  const change = history.find(({ event, state }) => event.atMs > atMs && state.servers[node]?.power !== 'up');
  return change?.event.atMs ?? Infinity;
}

export interface Span {
  fromMs: number;
  toMs: number;
}

export const lengthOf = ({ fromMs, toMs }: Span): number => toMs - fromMs;

export interface StateSpan extends Span {
  /** The state at the end of the span. */
  state: ClusterState;
  /** The event that ended it; undefined if it lasted until the end of the stall. */
  until: TimelineEvent | undefined;
}

/**
 * Returns the parts of a stall in which the state passed a test. Leaves out the time in which a server ran
 * without its monitors.
 */
export function spansWhere(stall: Run & Period, test: (state: ClusterState) => boolean): StateSpan[] {
  const periods = periodsOf(stall.history, stall.startMs, stall.endMs);
  const blind = blindPeriods(periods);
  const spans: StateSpan[] = [];
  let current: StateSpan | undefined;
  for (const period of periods) {
    if (blind.includes(period) || !test(period.state)) {
      current = undefined;
      continue;
    }
    const end = { toMs: period.toMs, state: period.state, until: period.until?.event };
    if (current === undefined) spans.push((current = { fromMs: period.fromMs, ...end }));
    else Object.assign(current, end);
  }
  return spans;
}

/**
 * Returns true while the cluster manager starts or stops something. If it logs only the beginning of each
 * action, the last one is over when the server serves.
 */
export function isBusy({ manager }: Run, state: ClusterState): boolean {
  const isFinished = (server: ServerState): boolean => manager.logsOfResources === 'begin' && server.serves;
  return runningServers(state, (server) => server.busy.length > 0 && !isFinished(server)).length > 0;
}

/**
 * Splits a span wherever the cluster manager does something, and returns the pieces in which it does nothing.
 */
export function idleSpans(run: Run, { fromMs, toMs }: Span): Span[] {
  const borders = between(run, fromMs, toMs, managerActivity).map(({ atMs }) => atMs);
  return [...borders, toMs]
    .map((endMs, n) => ({ fromMs: borders[n - 1] ?? fromMs, toMs: endMs }))
    .filter((span) => lengthOf(span) > 0 && !isBusy(run, stateAt(run, span.toMs)));
}
