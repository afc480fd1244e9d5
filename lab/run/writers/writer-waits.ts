import { labClock } from '../../util/time/lab-clock.ts';
import { InfrastructureError, TimeoutError } from '../../util/errors.ts';
import type { RunningWriter } from '../../probe.ts';
import { pause, waitFor, type PollResult } from '../../util/time/wait.ts';

/** A client counts as writing again once this many more of its writes have been acknowledged. */
const requiredWrites = 20;
/** A writer counts as on schedule if it is at most this far behind. */
const caughtUpMs = 500;
/**
 * Lateness is only judged after this many writes: the first ones open the file, and a restored machine has
 * cold caches.
 */
const warmUpWrites = 5;
/** How long a writer is observed before it can be called too slow. */
const minObservationMs = 15_000;
/** Time to get on schedule at the start. A host that is fast enough needs a second or two. */
const warmUpMs = 30_000;

/** Writers without an acknowledgement for this long are blocked, not slow. */
const blockedMs = 10_000;

export interface WriterWaitOptions {
  timeoutMs: number;
  /** Called repeatedly while the writers are blocked. It may throw to end the wait early. */
  whileBlocked?: (awaited: string, found: string) => void;
  /** Like `whileBlocked`, but also called while the writers make progress. */
  whileWaiting?: (awaited: string, found: string) => void;
  signal: AbortSignal;
}

/**
 * Waits until every client has had 20 more writes acknowledged.
 * @throws InfrastructureError if a writer ended
 */
export async function untilAllWrite(
  writers: readonly RunningWriter[],
  options: WriterWaitOptions,
): Promise<void> {
  const before = new Map(writers.map((writer) => [writer.client, writer.acknowledged]));
  await waitForAll(writers, `${requiredWrites} acknowledged writes from each client`, options, (writer) => {
    const writes = writer.acknowledged - (before.get(writer.client) ?? 0);
    return writes < requiredWrites ? String(writes) : undefined;
  });
}

/** How far a writer was behind schedule at some time, and how many writes were acknowledged by then. */
export interface Backlog {
  atMs: number;
  behindMs: number;
  acknowledged: number;
}

/** Returns true if a writer, at its current speed, will not get back on schedule in the time that is left. */
export function tooSlow(earlier: Backlog, now: Backlog, leftMs: number): boolean {
  const watchedMs = now.atMs - earlier.atMs;
  if (watchedMs < minObservationMs || now.acknowledged - earlier.acknowledged < requiredWrites) return false;
  const gainedMs = earlier.behindMs - now.behindMs;
  return gainedMs <= 0 || (now.behindMs / gainedMs) * watchedMs > leftMs;
}

/**
 * Waits until every writer is back on schedule. On a slow host, a write can take as long as the interval, so
 * that a writer never catches up; this is not the cluster's fault.
 * @returns undefined if all caught up; otherwise a description of the slow writers, as soon as it is clear
 *   that they cannot
 * @throws InfrastructureError if a writer ended, TimeoutError if one does not write
 */
export async function caughtUp(
  writers: readonly RunningWriter[],
  options: WriterWaitOptions,
  now: () => number = () => labClock.nowMs(),
): Promise<string | undefined> {
  const deadlineMs = now() + options.timeoutMs;
  const first = new Map<string, Backlog>();
  const slow = new Set<string>();
  await waitForAll(writers, 'the writers to get back on schedule', options, (writer) => {
    const late = lateness(writer, caughtUpMs);
    if (late === undefined || writer.behindMs === undefined) return late;
    const { client, behindMs, acknowledged } = writer;
    const seen = { atMs: now(), behindMs, acknowledged };
    const earlier = first.get(client);
    if (earlier === undefined) first.set(client, seen);
    else if (tooSlow(earlier, seen, deadlineMs - seen.atMs)) slow.add(`${client}: ${late}`);
    return slow.size > 0 ? undefined : late;
  });
  return slow.size === 0 ? undefined : [...slow].join(', ');
}

/**
 * Waits until every writer is on schedule, i.e. reports each write within two intervals.
 * @returns undefined, or the writers that are still late after half a minute; the run continues, but its
 *   verdict will be unknown
 * @throws InfrastructureError if a writer ended
 */
export async function untilOnSchedule(
  writers: readonly RunningWriter[],
  intervalMs: number,
  signal: AbortSignal,
  timeoutMs = warmUpMs,
): Promise<string | undefined> {
  try {
    await waitForAll(writers, 'the writers to be on schedule', { timeoutMs, signal }, (writer) =>
      writer.acknowledged < warmUpWrites
        ? `${writer.acknowledged} writes acknowledged`
        : lateness(writer, 2 * intervalMs),
    );
    return undefined;
  } catch (error) {
    if (!(error instanceof TimeoutError)) throw error;
    return error.message;
  }
}

function lateness({ behindMs }: RunningWriter, toleranceMs: number): string | undefined {
  if (behindMs === undefined) return 'no write acknowledged';
  return behindMs > toleranceMs ? `${(behindMs / 1000).toFixed(1)} s behind` : undefined;
}

/**
 * Waits for all writers whose client is up.
 * @param whyNotDone returns a reason to keep waiting, or undefined if there is none
 */
async function waitForAll(
  writers: readonly RunningWriter[],
  awaited: string,
  { timeoutMs, signal, whileBlocked, whileWaiting }: WriterWaitOptions,
  whyNotDone: (writer: RunningWriter) => string | undefined,
): Promise<void> {
  const waitedFor = new Map<RunningWriter, string>();
  const poll = (): PollResult<true> => {
    waitedFor.clear();
    for (const writer of writers) {
      const what = writer.away ? undefined : whyNotDone(writer);
      if (what !== undefined) waitedFor.set(writer, `${writer.client}: ${what}`);
    }
    return waitedFor.size === 0 || writers.some((writer) => writer.ended)
      ? { done: true, value: true }
      : { done: false, state: [...waitedFor.values()].join(', ') };
  };
  const progress = (): string =>
    writers.map((writer) => (waitedFor.has(writer) ? writer.acknowledged : '')).join();
  let lastProgress = progress();
  let lastProgressMs = labClock.nowMs();
  const between = async (found: string): Promise<void> => {
    whileWaiting?.(awaited, found);
    if (progress() !== lastProgress) [lastProgress, lastProgressMs] = [progress(), labClock.nowMs()];
    else if (labClock.nowMs() - lastProgressMs >= blockedMs) whileBlocked?.(awaited, found);
    await pause(100, signal);
  };
  await waitFor(awaited, poll, { timeoutMs, signal, between });
  ensureRunning(writers);
}

/** Throws if a writer has died. Its silence says nothing about the cluster. */
export function ensureRunning(writers: readonly RunningWriter[]): void {
  const ended = writers.find((writer) => writer.ended);
  if (ended !== undefined) throw new InfrastructureError(`the writer on ${ended.client} ended unexpectedly`);
}
