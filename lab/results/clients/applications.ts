import { z } from 'zod';
import { Samples } from './stall.ts';

/**
 * A failed call. A call is one execution of the user's client command, or one operation of a built-in load.
 */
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

/**
 * The calls that one application made on one client: the user's own command (`own`) or a built-in load
 * (`files`, `stream`).
 */
export const Application = z.strictObject({
  kind: z.enum(['own', 'files', 'stream']),
  client: z.string(),
  /** The bytes that one call of a built-in load writes. */
  bytes: z.int().positive().optional(),
  samples: Samples,
  /** The first call with each error and output, up to ten. */
  failures: z.array(FailedCall),
  /** The call that was still running when the application was stopped. */
  unfinished: FailedCall.optional(),
  /** When the application restarted after a boot of the client. */
  restartsMs: z.array(z.number()).optional(),
  /**
   * Whether a call succeeded again after the scenario. Absent if the test setup failed, or the client was
   * down.
   */
  isBack: z.boolean().optional(),
  stoppedMs: z.number(),
  /** The result of `client.verify`: true if it passed, false if it did not start, or else the failed call. */
  verified: z.union([z.boolean(), FailedCall]).optional(),
});
export type Application = z.infer<typeof Application>;

/** Describes how a call ended, and quotes the last two distinct lines of its output. */
export function callInWords({ error, output }: FailedCall): string {
  const how =
    error === null
      ? 'did not end'
      : error === 'FLOOD'
        ? 'printed more than 1 MiB, and was stopped'
        : error.replace('EXIT', 'ended with status ').replace('SIGNAL', 'was killed by signal ');
  const tail = [...new Set(output.split('\n').filter((line) => line.trim() !== ''))].slice(-2).join(' / ');
  return tail === '' ? how : `${how}: "${tail.length > 160 ? `…${tail.slice(-160)}` : tail}"`;
}

/**
 * Returns the longest time without a successful call, after the first success. Gaps in which the client
 * rebooted are ignored.
 */
export function longestGapMs(application: Application): number {
  const { samples, restartsMs = [], isBack, stoppedMs, unfinished } = application;
  const ends = [
    ...samples.endMs.filter((_, n) => samples.error[n] === null),
    ...(isBack === false ? [stoppedMs] : []),
    // application.pl gives the last call ten more seconds before it cuts it off.
    ...(isBack === true && unfinished ? [stoppedMs + 10_000] : []),
  ];
  return ends.reduce((longest, endMs, n) => {
    const fromMs = ends[n - 1] ?? endMs;
    return restartsMs.some((ms) => ms > fromMs && ms <= endMs) ? longest : Math.max(longest, endMs - fromMs);
  }, 0);
}

/**
 * Returns the bytes per second of a load in a period. Ignores calls that were started early so that a fault
 * would hit them mid-write.
 * @param isSteady if true, measure from the first to the last call in the period, which is more exact when
 *   there are few calls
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
  const calls = isSteady ? starts.length - 1 : starts.length;
  const ms = isSteady ? (starts.at(-1) ?? 0) - (starts[0] ?? 0) : period.endMs - period.startMs;
  return ms > 0 ? (1000 * bytes * calls) / ms : undefined;
}

export function isInCall({ samples, unfinished }: Application, atMs: number): boolean {
  return (
    (unfinished?.atMs ?? Infinity) <= atMs ||
    samples.startMs.some((ms, n) => ms <= atMs && (samples.endMs[n] ?? 0) >= atMs)
  );
}
