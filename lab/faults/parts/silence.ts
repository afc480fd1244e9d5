import { labClock } from '../../util/lab-clock.ts';
import type { FaultContext } from '../../fault.ts';
import { waitFor } from '../../util/wait.ts';

/** Longer than a healthy node is ever silent: clients write ten times a second, and servers send heartbeats every second or two. */
const defaultSilenceMs = 1500;

interface SilenceOptions {
  /** Counts only frames on this network. */
  network?: string;
  /** What is silent, for messages (default: the node). */
  where?: string;
  forMs?: number | undefined;
}

/**
 * Waits until a node has sent no frame for a while.
 * @returns the time of its last frame on the host's monotonic clock, and a sentence that names the observer
 * @throws TimeoutError if it keeps sending, or never sent anything, so that its silence proves nothing
 */
export async function untilSilent(
  { lab, node, signal }: Pick<FaultContext, 'lab' | 'node' | 'signal'>,
  timeoutMs: number,
  { network, where = node, forMs = defaultSilenceMs }: SilenceOptions = {},
): Promise<{ lastMs: number; sentence: string }> {
  const observer = lab.network.observer === 'fabric' ? 'the fabric' : 'the other guests';
  return await waitFor(
    `${where} to stop sending`,
    async () => {
      const lastMs = await lab.network.lastFrameFromMs(node, network);
      if (lastMs === null) return { done: false, state: 'it never sent a frame' };
      const silentMs = labClock.nowMs() - lastMs;
      if (silentMs < forMs) return { done: false, state: `last frame ${silentMs.toFixed(0)} ms ago` };
      const sentence = `${observer} saw no frame from ${where} for ${(silentMs / 1000).toFixed(1)} s`;
      return { done: true, value: { lastMs, sentence } };
    },
    { timeoutMs, everyMs: 100, signal },
  );
}
