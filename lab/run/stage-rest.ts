import { isActive, isPrimary, serversThat, type ClusterState } from '../results/state/cluster-state.ts';
import type { Waiting } from './cluster-waits.ts';
import { isRedundant } from './stage-cluster.ts';
import type { StageFaults } from './stage-faults.ts';

/** A healthy cluster waits for no timer, so it is at rest after this long without a change. */
const healthyForMs = 15_000;

function isHealthy(state: ClusterState): boolean {
  const isIdle = Object.values(state.servers).every(
    ({ faults, joining, busy }) => faults.length + busy.length === 0 && joining === null,
  );
  return isIdle && isRedundant(state) && serversThat(state, isActive).length === 1;
}

/** Returns true if the service is stopping, starting, or down but may still return. A standby starting its replica does not count. */
export function isMoving({ watch }: Waiting): boolean {
  const active = serversThat(watch.state, isActive);
  // `takeover` is ignored, because heartbeat does not always log its end. An unfinished takeover shows as no active server.
  const busy = serversThat(
    watch.state,
    (server) => isPrimary(server) && server.busy.length > 0 && !server.busy.includes('takeover'),
  );
  return (
    watch.isComplete && (active.length === 0 || busy.length > 0) && watch.nowMs() < watch.restMs(Infinity)
  );
}

/** Returns a text that changes whenever a replica or an address of the service moves. */
export function holdings({ servers }: ClusterState): string {
  return JSON.stringify(Object.values(servers).map((server) => [isPrimary(server), server.addresses]));
}

/**
 * Waits until the cluster stops changing. Faults that a reboot has ended are recorded as healed. A flapping link causes changes all
 * the time, so then only states that were not seen before count.
 * @returns false if it was still changing when the time was up
 */
export async function untilRest(
  { watch, signal }: Waiting,
  timeoutMs: number,
  noteEnded: StageFaults['noteEnded'],
): Promise<boolean> {
  const deadlineMs = watch.nowMs() + timeoutMs;
  const known = new Set<string>();
  let repeatsSinceMs = Infinity;
  const checkedBoots = new Map<string, number>();
  for (;;) {
    for (const node of serversThat(watch.state, ({ joining, watched }) => watched && joining === null)) {
      const boots = watch.bootsOf(node);
      if (boots > (checkedBoots.get(node) ?? 0)) await noteEnded(node);
      checkedBoots.set(node, boots);
    }
    const state = JSON.stringify(watch.state, (key, value: unknown) => (key === 'behindSinceMs' ? 0 : value));
    const flaps = Object.values(watch.state.servers).some(({ faults }) => faults.includes('flap'));
    if (flaps && !known.has(state)) repeatsSinceMs = watch.nowMs();
    known.add(state);
    const restMs = isHealthy(watch.state)
      ? watch.changedMs + healthyForMs
      : watch.restMs(deadlineMs, flaps ? repeatsSinceMs : Infinity);
    if (watch.nowMs() >= restMs) return true;
    // Not every cluster manager logs the end of each action, so count the cluster as at rest if nothing changed for half the timeout.
    if (watch.nowMs() >= deadlineMs) return watch.changedMs < deadlineMs - timeoutMs / 2;
    await watch.next(Math.min(restMs, deadlineMs), signal);
  }
}
