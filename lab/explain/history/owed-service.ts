import type { Stall } from '../../results/clients/stall.ts';
import {
  couldServe,
  isBehind,
  runningServers,
  type ClusterState,
} from '../../results/state/cluster-state.ts';
import { blindPeriods, periodsOf, type StatePeriod, type StateChange } from './history.ts';

/**
 * Returns the seconds of a stall in which no server could safely take over: each running server either lacked
 * acknowledged writes, or had to wait for its peer to learn whether it did. The cluster is not to blame for
 * this time. It is to blame after a split brain, when no replica has all writes, and after it has fenced a
 * server that could have served. Such time is not included.
 */
export function secondsWithoutSafeServer(
  history: readonly StateChange[],
  { startMs, endMs }: Pick<Stall, 'startMs' | 'endMs'>,
): number {
  const periods = periodsOf(history, startMs, endMs);
  if (blindPeriods(periods).length > 0) return 0;
  const waitsForPeer = (name: string, from: number): boolean =>
    periods[from]?.state.servers[name]?.joining === 'alone' &&
    periods.slice(from).find(({ until }) => until?.state.servers[name]?.joining !== 'alone')?.until?.event
      .kind === 'peer-active';
  const unsafe = periods.filter(
    (period, n) =>
      serversThatCouldServe(period.state, startMs).every((name) => waitsForPeer(name, n)) &&
      Object.values(period.state.servers).some((server) => !isBehind(server, startMs)) &&
      takenDownByCluster(history, period, startMs).length === 0,
  );
  return Math.round(unsafe.reduce((ms, { fromMs, toMs }) => ms + toMs - fromMs, 0)) / 1000;
}

/**
 * Returns the servers with current data that the cluster itself has taken down, by fencing or by a reset, and
 * that have not rejoined yet. The cluster is to blame for their absence, unless a fault has taken them down
 * since.
 * @param sinceMs a server has current data if it has all writes from before this time
 */
export function takenDownByCluster(
  history: readonly StateChange[],
  { state, fromMs }: Pick<StatePeriod, 'state' | 'fromMs'>,
  sinceMs: number,
): string[] {
  return Object.entries(state.servers).flatMap(([name, server]) => {
    const isAbsent = server.power !== 'up' || server.joining !== null;
    if (!isAbsent || !couldServe(server, sinceMs)) return [];
    const lastLoss = history.findLast((change) => change.event.atMs <= fromMs && takesDown(change, name));
    if (lastLoss === undefined) return [];
    const isClustersDoing = lastLoss.event.kind === 'fenced' || lastLoss.event.kind === 'reset-itself';
    return isClustersDoing && serversThatCouldServe(lastLoss.before, sinceMs).includes(name) ? name : [];
  });
}

/** Returns true if a change ends a running server, or if a fault now keeps down a server that was booting. */
function takesDown({ before, state }: StateChange, name: string): boolean {
  const was = before.servers[name];
  const is = state.servers[name];
  if (was === undefined || is === undefined) return false;
  const hasStopped = was.power === 'up' && is.power !== 'up';
  const isKeptDown = was.downBy === null && is.downBy !== null;
  return hasStopped || isKeptDown;
}

/**
 * Returns the running servers that have all writes from before `sinceMs`, and that no operator has taken out
 * of the cluster.
 */
export function serversThatCouldServe(state: ClusterState, sinceMs: number): string[] {
  return runningServers(state, (server) => couldServe(server, sinceMs));
}
