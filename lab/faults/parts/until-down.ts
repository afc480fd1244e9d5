import type { FaultContext } from '../../fault.ts';
import type { Fencing } from '../../machines/fabric/fencing.ts';
import { waitFor } from '../../util/time/wait.ts';
import { silenceOf } from './node-polling.ts';

interface Down {
  /** When the node sent its last frame; undefined if it had booted again before lab looked. */
  lastMs: number | undefined;
  sentence: string;
}

/**
 * Waits until a node has sent no frame for `silentForMs`, or until it sends again because its peer has reset
 * it. A cluster with short timers fences the node at once, and with KVM it boots within seconds.
 * @param injectedMs when the node was taken down, on `labClock`
 * @throws TimeoutError if the node keeps sending without having been fenced
 */
export async function untilDown(
  { lab, node, signal }: FaultContext,
  { injectedMs, silentForMs, timeoutMs }: { injectedMs: number; silentForMs: number; timeoutMs: number },
): Promise<Down> {
  const framesMs: number[] = [];
  const resetBefore = async (frameMs: number): Promise<Fencing | undefined> =>
    (await lab.network.fencings()).find(
      (each) => each.node === node && each.state === 'on' && each.atMs >= injectedMs && each.atMs < frameMs,
    );
  return await waitFor<Down>(
    `${node} to stop sending`,
    async () => {
      const frameMs = await lab.network.lastFrameFromMs(node);
      if (frameMs !== null && frameMs !== framesMs.at(-1)) {
        const reset = await resetBefore(frameMs);
        if (reset !== undefined) {
          const lastMs = framesMs.findLast((each) => each <= reset.atMs);
          return {
            done: true,
            value: { lastMs, sentence: `${reset.by} fenced ${node}, which has booted again` },
          };
        }
        framesMs.push(frameMs);
      }
      return silenceOf(lab, node, frameMs, silentForMs);
    },
    { timeoutMs, everyMs: 100, signal },
  );
}
