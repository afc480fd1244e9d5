import type { RunningWriter } from '../../probe.ts';
import { blockedMs } from '../../results/clients/final-repair.ts';
import type { OutageInspection } from '../../results/cluster/inspection.ts';
import {
  hasFault,
  runningServers,
  type ClusterState,
  type ServerState,
} from '../../results/state/cluster-state.ts';
import { InterruptedError } from '../../util/errors.ts';
import type { ClusterWatch } from './cluster-watch.ts';

/**
 * Inspects the machines when an outage has come to rest. A clean takeover ends before that, so it is never
 * disturbed.
 */
export interface OutageInspector {
  readonly inspections: OutageInspection[];
  /**
   * Inspects the machines now if there is an outage, unless that has been done since the cluster last
   * changed.
   */
  beforeRepair(): Promise<void>;
  /** Stops watching, and abandons an inspection that is under way. */
  stop(): Promise<void>;
}

interface InspectorParts {
  watch: Pick<ClusterWatch, 'state' | 'changedMs' | 'loop' | 'isStuck' | 'nowMs' | 'next'>;
  writers: readonly Pick<RunningWriter, 'away' | 'lastAcknowledgedMs'>[];
  /** Inspects all machines except these. */
  inspect: (skipped: string[], signal: AbortSignal) => Promise<Omit<OutageInspection, 'atMs'>>;
  signal: AbortSignal;
}

/** An outage is at rest when nothing has happened for this long. */
const restMs = 15_000;
/**
 * The same, while an action, a boot or the detection of a failure is under way. Any of them may be slow, or
 * may hang.
 */
const busyRestMs = 50_000;
/** The same for an action that is stuck. Its timeout, often 20 s, may get the server fenced. */
const stuckRestMs = 5000;
/** A run inspects this many outages at most, and then the one that lasts until the repair. */
const maxInspections = 3;

export function watchForOutages({ watch, writers, inspect, signal }: InspectorParts): OutageInspector {
  const inspections: OutageInspection[] = [];
  const stopping = new AbortController();
  const stopped = AbortSignal.any([signal, stopping.signal]);
  let inspectedMs = -Infinity;
  let underWay = Promise.resolve();

  /**
   * Returns since when a client has been blocked, or two servers have been active. On a healthy cluster, that
   * is about now.
   */
  const troubleSinceMs = (): number => {
    if (hasTwoActive(watch.state)) return watch.changedMs;
    const acknowledged = writers.flatMap(({ away, lastAcknowledgedMs }) =>
      away ? [] : (lastAcknowledgedMs ?? []),
    );
    return Math.min(watch.nowMs(), ...acknowledged);
  };
  const isLooping = (): boolean => watch.loop !== undefined;
  const isInspected = (): boolean =>
    inspectedMs >= (watch.loop?.timesMs[0] ?? Math.max(watch.changedMs, troubleSinceMs()));

  const inspectNow = async (): Promise<void> => {
    const atMs = (inspectedMs = watch.nowMs());
    const running = runningServers(watch.state);
    const skipped = Object.keys(watch.state.servers).filter((name) => !running.includes(name));
    const wasLooping = isLooping();
    const inspection = await inspect(skipped, stopped);
    // If the cluster or the scenario has acted meanwhile, the answers may belong to different states.
    const isConsistent = watch.changedMs <= atMs || (wasLooping && isLooping());
    if (isConsistent && !stopped.aborted) inspections.push({ atMs: Math.round(atMs), ...inspection });
  };

  const watchUntilStopped = async (): Promise<void> => {
    while (inspections.length < maxInspections && !stopped.aborted) {
      const usualMs = isBusy(watch.state) ? busyRestMs : restMs;
      const quietMs = watch.isStuck ? stuckRestMs : usualMs;
      const dueMs = Math.max(watch.changedMs, troubleSinceMs()) + quietMs;
      if (isInspected()) await watch.next(watch.nowMs() + restMs, stopped);
      else if (watch.nowMs() < dueMs) await watch.next(dueMs, stopped);
      else await (underWay = inspectNow());
    }
  };
  const watching = watchUntilStopped();
  // An error is reported by `stop`. Until then, it must not count as unhandled.
  watching.catch(() => undefined);

  return {
    inspections,
    beforeRepair: async () => {
      await underWay;
      const isOutage = watch.nowMs() - troubleSinceMs() >= blockedMs || isLooping();
      if (isOutage && !isInspected()) underWay = inspectNow();
      await underWay;
    },
    stop: async () => {
      stopping.abort();
      await watching.catch((error: unknown) => {
        if (!(error instanceof InterruptedError)) throw error;
      });
    },
  };
}

/** A frozen server keeps its address and its role, but is not active. */
function hasTwoActive({ servers }: ClusterState): boolean {
  const running = Object.values(servers).filter(({ power }) => power === 'up');
  const held = running.flatMap(({ addresses, replicas }) => [
    ...addresses,
    ...Object.keys(replicas).filter((name) => replicas[name]?.primary === true),
  ]);
  return new Set(held).size < held.length;
}

/**
 * keepalived declares no server dead. It has detected the loss once another server has the address and all
 * the data to itself.
 */
function servesAlone({ addresses, replicas }: ServerState): boolean {
  const isAlone = Object.values(replicas).every(({ primary, connected }) => primary && !connected);
  return addresses.length > 0 && isAlone;
}

function isBusy(state: ClusterState): boolean {
  const servers = Object.values(state.servers);
  // A cut cable or a killed process leaves its server running, so only the reaction shows that the cluster
  // has detected it.
  const hasReacted =
    servers.some(({ declaredDead, failed }) => declaredDead || failed) || hasTwoActive(state);
  if (!hasReacted && runningServers(state, hasFault).length > 0) return true;
  const isTakenOver = runningServers(state, servesAlone).length > 0;
  return servers.some(({ power, declaredDead, fencing, busy, serves }) => {
    const isUndetected = power !== 'up' && !declaredDead && !isTakenOver;
    // heartbeat does not log the end of its last script, so a server that serves is not regarded as busy.
    return isUndetected || power === 'booting' || fencing === 'asked' || (busy.length > 0 && !serves);
  });
}
