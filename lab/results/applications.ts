import { z } from 'zod';
import { Samples } from './stall.ts';

/** A call that did not succeed. */
const FailedCall = z.strictObject({
  /** Its number, from 0. */
  call: z.int().nonnegative(),
  /** When it began. */
  atMs: z.number(),
  /** `EXIT3`, `SIGNAL9`, or `FLOOD` for too much output; null if it never ended. */
  error: z.string().nullable(),
  /** The end of its error output, or else of its standard output. */
  output: z.string(),
});
export type FailedCall = z.infer<typeof FailedCall>;

/** The calls of the user's own client, or of a load, on one client. */
export const Application = z.strictObject({
  kind: z.enum(['own', 'files', 'stream']),
  client: z.string(),
  /** What one call of a load writes. */
  bytes: z.int().positive().optional(),
  samples: Samples,
  /** The first call with each error and output, up to ten. */
  failures: z.array(FailedCall),
  /** The call that was cut off at the end. */
  unfinished: FailedCall.optional(),
  /** When it started again after a boot of the client. */
  restartsMs: z.array(z.number()).optional(),
  /** Whether it succeeded again after the scenario. Absent if the run broke, or the client was down. */
  isBack: z.boolean().optional(),
  stoppedMs: z.number(),
  /** The result of `client.verify`: true, false if it did not start, or its failure. */
  verified: z.union([z.boolean(), FailedCall]).optional(),
});
export type Application = z.infer<typeof Application>;

/** Says how a call ended, and quotes its last two lines. */
export function callInWords({ error, output }: FailedCall): string {
  const how =
    error === null
      ? 'did not end'
      : error === 'FLOOD'
        ? 'printed more than 1 MiB, and was stopped'
        : error.replace('EXIT', 'ended with status ').replace('SIGNAL', 'was killed by signal ');
  const words = [...new Set(output.split('\n').filter((line) => line.trim() !== ''))].slice(-2).join(' / ');
  return words === '' ? how : `${how}: "${words.length > 160 ? `…${words.slice(-160)}` : words}"`;
}

/** Returns the longest time without a success, from the first one. A reboot of the client itself does not count. */
export function longestGapMs({ samples, restartsMs = [], isBack, stoppedMs }: Application): number {
  const ends = [
    ...samples.endMs.filter((_, n) => samples.error[n] === null),
    ...(isBack === false ? [stoppedMs] : []),
  ];
  return ends.reduce((longest, endMs, n) => {
    const fromMs = ends[n - 1] ?? endMs;
    return restartsMs.some((ms) => ms > fromMs && ms <= endMs) ? longest : Math.max(longest, endMs - fromMs);
  }, 0);
}

/**
 * Returns the bytes per second of a load in a period. Calls that it made early, to be in a write at a fault, are left out.
 * @param isSteady measures from its first call in the period to its last one, which is more exact for a few calls
 */
export function throughputOf(
  { samples: { dueMs, startMs, endMs, error }, bytes = 0 }: Application,
  period: { startMs: number; endMs: number },
  isSteady: boolean,
): number | undefined {
  const starts = startMs.filter((ms, n) => {
    const doneMs = endMs[n] ?? 0;
    return doneMs > period.startMs && doneMs <= period.endMs && error[n] === null && ms > (dueMs[n] ?? 0) - 1;
  });
  const [calls, ms] = isSteady
    ? [starts.length - 1, (starts.at(-1) ?? 0) - (starts[0] ?? 0)]
    : [starts.length, period.endMs - period.startMs];
  return ms > 0 ? (1000 * bytes * calls) / ms : undefined;
}

export function isInCall({ samples, unfinished }: Application, atMs: number): boolean {
  return (
    (unfinished?.atMs ?? Infinity) <= atMs ||
    samples.startMs.some((ms, n) => ms <= atMs && (samples.endMs[n] ?? 0) >= atMs)
  );
}
