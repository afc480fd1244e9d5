import type { Lab } from '../../provider.ts';
import type { LabSpec } from './spec.ts';
import type { Progress } from '../../util/progress.ts';
import { hasVirtualTime, labClock } from '../../util/time/lab-clock.ts';
import { messageOf } from '../../util/errors.ts';
import { waitFor, type PollResult } from '../../util/time/wait.ts';

/** Added to the detection time, to cover the slowest start script of a service. */
const quietMs = 20_000;
const settleWithinMs = 600_000;

/**
 * Lets the cluster react to the last lab command; in virtual time it is paused between commands. Waits until
 * the active server and the replica states have been unchanged for longer than it takes to detect a dead
 * server.
 */
export async function letSettle(
  lab: Lab,
  { stack, settings }: Pick<LabSpec, 'stack' | 'settings'>,
  { progress, signal }: { progress: Progress; signal: AbortSignal },
): Promise<void> {
  if (!hasVirtualTime()) return;
  const stableMs = stack.manager(settings).detectionMs + quietMs;
  let last = '';
  let sinceMs = labClock.nowMs();
  const poll = async (): Promise<PollResult<undefined>> => {
    const [active, replicas] = await Promise.all([
      stack.active(lab).catch(messageOf),
      stack.redundant(lab).then(({ found }) => found, messageOf),
    ]);
    const state = JSON.stringify([active, replicas]);
    if (state !== last) sinceMs = labClock.nowMs();
    last = state;
    return labClock.nowMs() - sinceMs < stableMs ? { done: false, state } : { done: true, value: undefined };
  };
  await progress.step('wait until the cluster has settled', () =>
    waitFor('the cluster to settle', poll, { timeoutMs: settleWithinMs, everyMs: 1000, signal }),
  );
}
