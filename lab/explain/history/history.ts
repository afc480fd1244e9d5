import type { RunRecord } from '../../results/record.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import {
  initialState,
  isBehind,
  runningServers,
  type ClusterState,
  type ServerState,
  isConnected,
} from '../../results/state/cluster-state.ts';
import { nextState } from './next-state.ts';

/** An event that changed the state of the cluster, with the states before and after the event. */
export interface StateChange {
  event: TimelineEvent;
  before: ClusterState;
  state: ClusterState;
}

/** Checks and reports ask many times. */
const histories = new WeakMap<RunRecord['events'], StateChange[]>();

/** Returns every change of state in a run; none if its stack does not report who is primary. */
export function historyOf({ events }: Pick<RunRecord, 'events'>): readonly StateChange[] {
  return histories.getOrInsertComputed(events, changesIn);
}

function changesIn(events: RunRecord['events']): StateChange[] {
  const servers = events.flatMap(({ kind, node }) =>
    kind === 'promoted' || kind === 'demoted' ? (node ?? []) : [],
  );
  let state = initialState([...new Set(servers)].sort());
  return events.flatMap((event) => {
    const before = state;
    state = nextState(before, event);
    return state === before ? [] : [{ event, before, state }];
  });
}

/** A time in which the state did not change. */
export interface StatePeriod {
  fromMs: number;
  toMs: number;
  state: ClusterState;
  /** The change that ended the period; undefined for the last period. */
  until: StateChange | undefined;
}

export function periodsOf(history: readonly StateChange[], startMs: number, endMs: number): StatePeriod[] {
  const during = history.filter(({ event }) => event.atMs > startMs && event.atMs < endMs);
  const first = history.findLast(({ event }) => event.atMs <= startMs)?.state ?? history[0]?.before;
  if (first === undefined) return [];
  return [first, ...during.map(({ state }) => state)].map((state, n) => ({
    fromMs: during[n - 1]?.event.atMs ?? startMs,
    toMs: during[n]?.event.atMs ?? endMs,
    state,
    until: during[n],
  }));
}

/** Monitors start within this time after a boot. */
const monitorsStartMs = 2000;

/** Returns the periods in which a server ran without its monitors, so that its state is unknown. */
export function blindPeriods(periods: readonly StatePeriod[]): StatePeriod[] {
  // A server that lab cannot reach may still serve, unless the cluster has given it up.
  const isUnseen = ({ power, watched, declaredDead }: ServerState): boolean =>
    power === 'unreachable' ? !declaredDead : power === 'up' && !watched;
  const isBlind = ({ state }: StatePeriod): boolean => Object.values(state.servers).some(isUnseen);
  return periods.filter((period, n) => {
    const fromMs = periods.slice(0, n).findLast((each) => !isBlind(each))?.toMs ?? periods[0]?.fromMs ?? 0;
    const toMs = periods.slice(n).find((each) => !isBlind(each))?.fromMs ?? periods.at(-1)?.toMs ?? 0;
    return isBlind(period) && toMs - fromMs > monitorsStartMs;
  });
}

/** Returns true if a server becomes primary although it lacks writes, and cannot get them from a peer. */
export function promotesOldData({ event: { kind, node = '', atMs }, before }: StateChange): boolean {
  const server = before.servers[node];
  if (kind !== 'promoted' || server === undefined || !isBehind(server, atMs)) return false;
  return runningServers(before, isConnected).every((name) => name === node);
}
