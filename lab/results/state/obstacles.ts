import type { PhaseName } from '../phases.ts';
import type { Stall } from '../stall.ts';
import type { TimelineEvent } from '../timeline.ts';
import {
  couldServe,
  hasFault,
  hasPrimary,
  isPrimary,
  reachesData,
  runningServers,
  type ClusterState,
  type ServerState,
} from './cluster-state.ts';
import { blindPeriods, periodsOf, type Period, type StateChange } from './history.ts';

/**
 * A part of a stall in which one obstacle (e.g. no quorum) blocked the service. `obstacle` is undefined while the cluster is doing a normal
 * takeover or waiting for a fault to end.
 */
export interface Stretch extends Pick<Stall, 'startMs' | 'endMs'> {
  obstacle: PhaseName | undefined;
  /** The state at the end of the stretch. `until` is the event that ended the stretch; undefined for the last stretch. */
  state: ClusterState;
  until: TimelineEvent | undefined;
}

/** A stall shorter than this is not split into stretches. */
const shortestMs = 1000;

/** Splits a stall wherever an obstacle to a normal takeover appears or disappears, and wherever a takeover was rolled back. */
export function obstaclesDuring(
  { startMs, endMs }: Pick<Stall, 'startMs' | 'endMs'>,
  history: readonly StateChange[],
): Stretch[] {
  if (endMs - startMs < shortestMs) return [];
  const periods = periodsOf(history, startMs, endMs);
  const fencedMs = periods.find(({ until }) => until?.event.kind === 'fenced')?.toMs ?? startMs;
  const blind = blindPeriods(periods);
  const fenceFailureTimes = periods
    .filter(({ until }) => until?.event.kind === 'fence-failed')
    .map(({ toMs }) => toMs);
  const stretches: Stretch[] = [];
  const promoted = new Set<string>();
  let [isRecovering, isRolledBack] = [false, false];
  for (const period of periods) {
    const { state, toMs, until } = period;
    // Between two failed fencing attempts, time without a primary is `fence-failed`: the manager waits even if the server is back.
    const isRetrying =
      fenceFailureTimes.some((ms) => ms <= period.fromMs) &&
      fenceFailureTimes.some((ms) => ms >= toMs) &&
      !hasPrimary(state);
    const stateObstacle = obstacleIn(state, startMs, isRecovering, period.fromMs >= fencedMs);
    const obstacle: PhaseName | undefined = isRetrying
      ? 'fence-failed'
      : stateObstacle && blind.includes(period)
        ? 'unexplained'
        : stateObstacle;
    // Once quorum is back, a normal takeover continues, so `no-quorum` does not start a recovery.
    isRecovering = obstacle !== undefined && obstacle !== 'no-quorum';
    const last = stretches.at(-1);
    // Start a new stretch after a rollback, or if a primary comes or goes during an obstacle: a normal takeover may follow.
    const startsNewStretch =
      obstacle === undefined
        ? isRolledBack
        : last !== undefined && hasPrimary(last.state) !== hasPrimary(state);
    const extendsLast = last !== undefined && last.obstacle === obstacle && !startsNewStretch;
    if (extendsLast) stretches.pop();
    stretches.push({
      obstacle,
      startMs: extendsLast ? last.startMs : period.fromMs,
      endMs: toMs,
      state,
      until: until?.event,
    });
    isRolledBack = rollsBackTakeover(period, promoted);
  }
  return withConfirmedObstacles(stretches);
}

/** Returns true if a period ends because a server that was promoted during the stall is no longer primary. */
function rollsBackTakeover({ until }: Period, promoted: Set<string>): boolean {
  if (until?.event.kind === 'promoted') promoted.add(until.event.node ?? '');
  const lost = Object.entries(until?.state.servers ?? {}).filter(
    ([name, server]) => promoted.has(name) && !isPrimary(server),
  );
  for (const [name] of lost) promoted.delete(name);
  return lost.length > 0;
}

/**
 * Returns the first obstacle that blocks the service; undefined during a normal takeover.
 * @param isRecovering true if there was an obstacle just before, so that the normal phases of a takeover do not apply
 * @param isFenced true if no fencing is still to come
 */
function obstacleIn(
  { servers }: ClusterState,
  stallStartMs: number,
  isRecovering: boolean,
  isFenced: boolean,
): PhaseName | undefined {
  const all = Object.values(servers);
  const up = all.filter(({ power }) => power === 'up');
  if (up.length === 0) {
    if (all.some(({ power }) => power === 'frozen')) return undefined;
    return all.some(({ power }) => power === 'booting') ? 'server-boot' : 'no-server';
  }
  const primaries = up.filter(isPrimary);
  if (primaries.length > 0)
    return primaries.some(({ replicas }) => Object.values(replicas).every(reachesData))
      ? undefined
      : 'no-data';
  if (up.every(({ lostQuorum }) => lostQuorum)) return 'no-quorum';
  if (all.some(({ fencing }) => fencing === 'failed')) return 'fence-failed';
  const current = up.filter((server) => couldServe(server, stallStartMs));
  const isFormed = up.some(({ joining }) => joining === null);
  if (isFormed && current.length === 0) {
    const isNoticed = isFenced && all.every(({ power, declaredDead }) => power === 'up' || declaredDead);
    return isRecovering || isNoticed ? 'no-data' : undefined;
  }
  const isUndetected = all.some(({ power, declaredDead }) => power === 'down' && !declaredDead);
  return isFormed && (!isRecovering || isUndetected)
    ? undefined
    : startupPhase(current.length > 0 ? current : up);
}

/** Returns the startup phase that these servers have reached after a boot. */
function startupPhase(servers: readonly ServerState[]): PhaseName | undefined {
  if (!servers.some(({ started }) => started))
    return servers.every(({ joining }) => joining === 'alone') ? 'wait-for-peer' : 'form';
  if (servers.some(({ busy }) => busy.includes('takeover'))) return undefined;
  const isConnected = servers.some(({ replicas }) =>
    Object.values(replicas).some(({ connection }) => connection === 'Connected'),
  );
  return isConnected ? 'promote' : 'connect';
}

/** Corrects each obstacle by how its stretch ended, then merges adjacent stretches that now belong together. */
function withConfirmedObstacles(stretches: readonly Stretch[]): Stretch[] {
  const merged: Stretch[] = [];
  let wasDropped = false;
  for (const stretch of stretches) {
    const last = merged.at(-1);
    const obstacle = bootedTogether(last, stretch) ? 'server-boot' : confirmedObstacle(stretch);
    const isDropped = obstacle === undefined && stretch.obstacle !== undefined;
    const joins =
      last !== undefined && last.obstacle === obstacle && (obstacle !== undefined || isDropped || wasDropped);
    if (joins) merged.pop();
    merged.push({ ...stretch, obstacle, startMs: joins ? last.startMs : stretch.startMs });
    wasDropped = isDropped;
  }
  return merged;
}

/** Returns true if a `wait-for-peer` stretch is really boot time: all servers booted together, and met within 15 s. */
function bootedTogether(previous: Stretch | undefined, { obstacle, state, until }: Stretch): boolean {
  if (previous?.obstacle !== 'server-boot' || obstacle !== 'wait-for-peer' || until?.kind !== 'peer-active')
    return false;
  const allBoot = Object.values(previous.state.servers).every(({ power }) => power === 'booting');
  return allBoot && until.atMs - previous.endMs < 15_000 && runningServers(state, hasFault).length === 0;
}

/** Returns what the cluster was really waiting for, judging by the event that ended the stretch. */
function confirmedObstacle({ obstacle, state, until }: Stretch): PhaseName | undefined {
  // If a server was promoted despite its old data, the cluster was not waiting for current data.
  if (obstacle === 'no-data' && until?.kind === 'promoted' && !hasPrimary(state)) return undefined;
  if (obstacle === 'connect' && until?.kind === 'promoted') return 'promote';
  if ((obstacle === 'connect' || obstacle === 'promote') && until?.kind === 'takeover-begun') return 'decide';
  return obstacle;
}
