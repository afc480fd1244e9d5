import { z } from 'zod';
import { highest } from '../figures.ts';

/**
 * Every write of a client, in the order in which they were due. The latency of a write is
 * `endMs[i] - dueMs[i]`.
 */
export const Samples = z.strictObject({
  /** Time between two writes. */
  intervalMs: z.number().positive(),
  dueMs: z.array(z.number()),
  startMs: z.array(z.number()),
  /** When each was acknowledged or failed. */
  endMs: z.array(z.number()),
  /** An errno name or HTTP status; null if the write was acknowledged. */
  error: z.array(z.string().nullable()),
});
export type Samples = z.infer<typeof Samples>;

/**
 * One operation of a writer. Times are milliseconds on the run's clock. `dueMs` follows a fixed schedule,
 * which shifts only if the writer is more than a minute behind, or on a real cluster whenever it is behind.
 */
export interface Sample {
  dueMs: number;
  startMs: number;
  endMs: number;
  /**
   * An errno name such as EIO, or an HTTP status such as HTTP503; null if the write was acknowledged as
   * durable.
   */
  error: string | null;
}

export interface Stall {
  /**
   * Longest time without an acknowledgement minus the schedule's interval; rounded to the millisecond, and
   * never below 0.
   */
  seconds: number;
  /** When the first acknowledgement was missed: the last one before the gap, plus the interval. */
  startMs: number;
  /** The acknowledgement that ended it, or the end of the window. */
  endMs: number;
  /**
   * True if the stall was still open at the end of the window. An operation that is then less than one
   * interval late is in flight, not stalled.
   */
  open: boolean;
}

/**
 * Returns the longest stall of a client in a window. A gap that began before the window counts from the last
 * acknowledgement, or from the start of the window if there was none. A gap that spans several windows is a
 * stall in each of them.
 * @param samples in any order
 * @returns undefined if the client had no write acknowledged up to the end of the window
 */
export function longestStall(
  samples: readonly Sample[],
  intervalMs: number,
  window: { fromMs: number; toMs: number },
): Stall | undefined {
  const acknowledged = samples
    .filter((sample) => sample.error === null && sample.endMs <= window.toMs)
    .map((sample) => sample.endMs)
    .sort((a, b) => a - b);
  const first = acknowledged[0];
  if (first === undefined) return undefined;
  const leftEdgeMs = Math.min(first, window.fromMs - intervalMs);
  const gaps = [leftEdgeMs, ...acknowledged].map((previous, i) => {
    const next = acknowledged[i];
    const endMs = next ?? window.toMs;
    const open = next === undefined && endMs - previous > 2 * intervalMs;
    return { startMs: Math.min(previous + intervalMs, endMs), endMs, open };
  });
  const inWindow = gaps.filter((gap) => gap.endMs >= window.fromMs);
  const longest = highest(inWindow, (gap) => gap.endMs - gap.startMs);
  return longest && { seconds: Math.round(longest.endMs - longest.startMs) / 1000, ...longest };
}

export const FailingStretch = z.strictObject({
  startMs: z.number(),
  endMs: z.number(),
  error: z.string(),
  operations: z.int().positive(),
});
export type FailingStretch = z.infer<typeof FailingStretch>;

/** Returns the series of consecutive failed operations with the same errno, in order of time. */
export function failingStretches(samples: readonly Sample[]): FailingStretch[] {
  const stretches: FailingStretch[] = [];
  let current: FailingStretch | undefined;
  for (const sample of [...samples].sort((a, b) => a.endMs - b.endMs)) {
    if (sample.error === null) {
      current = undefined;
    } else if (current?.error === sample.error) {
      current.endMs = sample.endMs;
      current.operations += 1;
    } else {
      current = { startMs: sample.startMs, endMs: sample.endMs, error: sample.error, operations: 1 };
      stretches.push(current);
    }
  }
  return stretches;
}
