import { isActive, serversThat, type ClusterState } from '../state/cluster-state.ts';
import type { Waiting } from './cluster-waits.ts';
import { isRedundant } from './stage-cluster.ts';
import type { StageFaults } from './stage-faults.ts';

/** A cluster that is whole again waits for no timer. */
const wholeForMs = 15_000;

function isWhole(state: ClusterState): boolean {
  const isIdle = Object.values(state.servers).every(
    ({ faults, joining, busy }) => faults.length + busy.length === 0 && joining === null,
  );
  return isIdle && isRedundant(state) && serversThat(state, isActive).length === 1;
}

/** Waits until the cluster does nothing more. A fault that a boot has ended is no reason to wait, nor an excuse for its server. */
export async function untilRest(
  { watch, signal }: Waiting,
  timeoutMs: number,
  noteEnded: StageFaults['noteEnded'],
): Promise<void> {
  const deadlineMs = watch.nowMs() + timeoutMs;
  const endMs = (): number =>
    Math.min(deadlineMs, isWhole(watch.state) ? watch.changedMs + wholeForMs : watch.restMs(deadlineMs));
  const checkedBoots = new Map<string, number>();
  for (;;) {
    for (const node of serversThat(watch.state, ({ joining, watched }) => watched && joining === null)) {
      const boots = watch.bootsOf(node);
      if (boots > (checkedBoots.get(node) ?? 0)) await noteEnded(node);
      checkedBoots.set(node, boots);
    }
    if (watch.nowMs() >= endMs()) return;
    await watch.next(endMs(), signal);
  }
}
