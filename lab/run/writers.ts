import { labClock } from '../util/lab-clock.ts';
import { InfrastructureError, TimeoutError } from '../util/errors.ts';
import type { RunningWriter } from '../probe.ts';
import { pause, waitFor, type Seen } from '../util/wait.ts';

/** A client counts as writing again once this many more of its writes have been acknowledged. */
const requiredWrites = 20;
/** A writer counts as on schedule if it is at most this far behind. */
const caughtUpMs = 500;
/** The first writes are slow: they open the file, and the caches of a restored machine are cold. */
const firstOperations = 5;
/** How long a writer is observed before it can be called too slow. */
const paceMs = 15_000;
/** Time to get on schedule at the start. A host that is fast enough needs a second or two. */
const warmUpMs = 30_000;

/** Writers without an acknowledgement for this long are blocked, not slow. */
const blockedMs = 10_000;

export interface Bounds {
  timeoutMs: number;
  /** Called while no write is acknowledged, and throws to end the wait. */
  whileBlocked?: (awaited: string, found: string) => void;
  signal: AbortSignal;
}

/** Waits until every client has had 20 more writes acknowledged. @throws InfrastructureError if a writer ended */
export async function writing(writers: readonly RunningWriter[], bounds: Bounds): Promise<void> {
  const before = new Map(writers.map((writer) => [writer.client, writer.acknowledged]));
  await forAll(writers, `${requiredWrites} acknowledged writes from each client`, bounds, (writer) => {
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
export function tooSlow(then: Backlog, now: Backlog, leftMs: number): boolean {
  const watchedMs = now.atMs - then.atMs;
  if (watchedMs < paceMs || now.acknowledged - then.acknowledged < requiredWrites) return false;
  const gainedMs = then.behindMs - now.behindMs;
  return gainedMs <= 0 || (now.behindMs / gainedMs) * watchedMs > leftMs;
}

/**
 * Waits until every writer is back on schedule. On a slow host, a write can take as long as the interval, so that a writer never
 * catches up; this is not the cluster's fault.
 * @returns undefined, or the writers that are too slow, as soon as that is known
 * @throws InfrastructureError if a writer ended, TimeoutError if one does not write
 */
export async function caughtUp(
  writers: readonly RunningWriter[],
  bounds: Bounds,
  now: () => number = () => labClock.nowMs(),
): Promise<string | undefined> {
  const deadlineMs = now() + bounds.timeoutMs;
  const first = new Map<string, Backlog>();
  const slow = new Set<string>();
  await forAll(writers, 'the writers to get back on schedule', bounds, (writer) => {
    const late = lateness(writer, caughtUpMs);
    if (late === undefined || writer.behindMs === undefined) return late;
    const { client, behindMs, acknowledged } = writer;
    const seen = { atMs: now(), behindMs, acknowledged };
    const then = first.get(client);
    if (then === undefined) first.set(client, seen);
    else if (tooSlow(then, seen, deadlineMs - seen.atMs)) slow.add(`${client}: ${late}`);
    return slow.size > 0 ? undefined : late;
  });
  return slow.size === 0 ? undefined : [...slow].join(', ');
}

/**
 * Waits until every writer is on schedule, i.e. reports each write within two intervals.
 * @returns undefined, or the writers that are still late after half a minute; the run continues, but its verdict will be unknown
 * @throws InfrastructureError if a writer ended
 */
export async function keepSchedule(
  writers: readonly RunningWriter[],
  intervalMs: number,
  signal: AbortSignal,
  timeoutMs = warmUpMs,
): Promise<string | undefined> {
  try {
    await forAll(writers, 'the writers to be on schedule', { timeoutMs, signal }, (writer) =>
      writer.acknowledged < firstOperations
        ? `${writer.acknowledged} writes acknowledged`
        : lateness(writer, 2 * intervalMs),
    );
    return undefined;
  } catch (error) {
    if (!(error instanceof TimeoutError)) throw error;
    return error.message;
  }
}

function lateness({ behindMs }: RunningWriter, mostMs: number): string | undefined {
  if (behindMs === undefined) return 'no write acknowledged';
  return behindMs > mostMs ? `${(behindMs / 1000).toFixed(1)} s behind` : undefined;
}

/** Waits for all writers whose client is up. @param lacks describes why a writer is not done yet; undefined once it is done */
async function forAll(
  writers: readonly RunningWriter[],
  awaited: string,
  { timeoutMs, signal, whileBlocked }: Bounds,
  lacks: (writer: RunningWriter) => string | undefined,
): Promise<void> {
  const waitedFor = new Map<RunningWriter, string>();
  const look = (): Seen<RunningWriter | undefined> => {
    const gone = writers.find((writer) => writer.ended);
    waitedFor.clear();
    for (const writer of writers) {
      const what = writer.away ? undefined : lacks(writer);
      if (what !== undefined) waitedFor.set(writer, `${writer.client}: ${what}`);
    }
    return waitedFor.size === 0 || gone !== undefined
      ? { done: true, value: gone }
      : { done: false, state: [...waitedFor.values()].join(', ') };
  };
  const progress = (): string =>
    writers.map((writer) => (waitedFor.has(writer) ? writer.acknowledged : '')).join();
  let [written, writtenMs] = [progress(), labClock.nowMs()];
  const between = async (found: string): Promise<void> => {
    if (progress() !== written) [written, writtenMs] = [progress(), labClock.nowMs()];
    else if (labClock.nowMs() - writtenMs >= blockedMs) whileBlocked?.(awaited, found);
    await pause(100, signal);
  };
  const ended = await waitFor(awaited, look, { timeoutMs, signal, between });
  if (ended !== undefined) throw new InfrastructureError(`the writer on ${ended.client} ended unexpectedly`);
}
