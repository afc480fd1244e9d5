import type { Period } from '../events/timeline.ts';
import type { Sample, Samples } from './stall.ts';

// A client of a real cluster has recovered when it works, and keeps working. Here its interruptions are
// joined into stalls, one operation at a time, so that a running measurement and its record agree.

/** An acknowledgement that is this late is an interruption, even if nothing fails. */
const lateMs = 1000;
/** A failed operation and a late one are one stall if the client works for less than this in between. */
const steadyMs = (intervalMs: number): number => Math.max(3000, 3 * intervalMs);
/** An interruption is an outage if an operation fails, or is this late. */
const outageMs = 2000;
/** A client that works for less than this between two outages has not recovered. */
const recoveredMs = (intervalMs: number): number => Math.max(10_000, 3 * intervalMs);
/**
 * Two stalls may be a failover and a failback. Three with failed operations, each within this time of the one
 * before, are a service that flaps.
 */
export const flappingMs = (intervalMs: number): number => Math.max(20_000, 10 * intervalMs);

/** One interruption, or several without a recovery in between. It starts at the last acknowledgement. */
export interface Trouble extends Period {
  interruptions: number;
  hasFailures: boolean;
  isOutage: boolean;
  isFlapping: boolean;
  /** The longest time for which the client worked in between. */
  longestPauseMs: number;
}

/** What the operations of a client have shown so far. */
export interface Recovery {
  intervalMs: number;
  troubles: Trouble[];
  /** Undefined before the first acknowledgement. */
  acknowledgedMs: number | undefined;
  /** When the latest operation ended. */
  latestMs: number;
  /** The duration of the fastest acknowledged operation. A service that was always slow is not late. */
  fastestMs: number;
}

export function newRecovery(intervalMs: number): Recovery {
  return { intervalMs, troubles: [], acknowledgedMs: undefined, latestMs: 0, fastestMs: Infinity };
}

/** Adds the next operation of the client. */
export function noteOperation(recovery: Recovery, { startMs, endMs, error }: Sample): void {
  const { intervalMs, troubles, acknowledgedMs, latestMs, fastestMs } = recovery;
  const hasFailures = error !== null;
  const last = troubles.at(-1);
  recovery.latestMs = endMs;
  if (!hasFailures) {
    recovery.acknowledgedMs = endMs;
    recovery.fastestMs = Math.min(fastestMs, endMs - startMs);
  }
  if (acknowledgedMs === undefined) return;
  const hadFailed = latestMs > acknowledgedMs;
  const delayMs = endMs - acknowledgedMs - intervalMs - fastestMs;
  if (hadFailed && last !== undefined) last.endMs = endMs;
  else if (hasFailures || delayMs >= lateMs) {
    troubles.push({
      startMs: acknowledgedMs,
      endMs,
      interruptions: 1,
      hasFailures,
      isOutage: hasFailures || delayMs >= outageMs,
      isFlapping: false,
      longestPauseMs: 0,
    });
    joinLatest(recovery);
  }
}

function joinLatest({ troubles, intervalMs }: Recovery): void {
  const previous = troubles.at(-2);
  const latest = troubles.at(-1);
  if (previous === undefined || latest === undefined) return;
  const shortestPauseMs = previous.hasFailures || latest.hasFailures ? steadyMs(intervalMs) : lateMs;
  const previousOutage = troubles.findLast((each) => each.isOutage && each !== latest);
  const sinceOutageMs = latest.startMs - (previousOutage?.endMs ?? -Infinity);
  if (previousOutage !== undefined && latest.isOutage && sinceOutageMs < recoveredMs(intervalMs))
    joinFrom(previousOutage, troubles);
  else if (latest.startMs - previous.endMs < shortestPauseMs) joinFrom(previous, troubles);
  const series = latestSeries(troubles, intervalMs);
  const [first] = series;
  if (first !== undefined && (series.length >= 3 || first.isFlapping)) {
    joinFrom(first, troubles);
    first.isFlapping = true;
  }
}

/** Extends a trouble by all later ones. */
function joinFrom(first: Trouble, troubles: Trouble[]): void {
  for (const next of troubles.splice(troubles.lastIndexOf(first) + 1)) {
    first.longestPauseMs = Math.max(first.longestPauseMs, next.longestPauseMs, next.startMs - first.endMs);
    first.interruptions += next.interruptions;
    first.hasFailures ||= next.hasFailures;
    first.isOutage ||= next.isOutage;
    first.endMs = next.endMs;
  }
}

/** Returns the troubles with failed operations that have led up to the latest one, if that has any. */
function latestSeries(troubles: readonly Trouble[], intervalMs: number): Trouble[] {
  if (troubles.at(-1)?.hasFailures !== true) return [];
  const series: Trouble[] = [];
  for (const each of troubles.filter(({ hasFailures }) => hasFailures).reverse()) {
    const [next] = series;
    if (next !== undefined && next.startMs - each.endMs >= flappingMs(intervalMs)) break;
    series.unshift(each);
  }
  return series;
}

/** A client that has failed again after a pause must then work for twice as long. */
const proofMs = (pauseMs: number, intervalMs: number): number =>
  Math.min(flappingMs(intervalMs), Math.max(steadyMs(intervalMs), 2 * pauseMs));

/** Returns the stall of a client that has worked on and off, and has not recovered yet. */
export function unendedTrouble({ troubles, latestMs, intervalMs }: Recovery): Period | undefined {
  const last = troubles.at(-1);
  if (last === undefined || last.interruptions === 1) return undefined;
  return latestMs - last.endMs < proofMs(last.longestPauseMs, intervalMs) ? last : undefined;
}

/** The record may lack the very last operations, so a client is watched for a little longer. */
const marginMs = 500;

/** Returns true if a client has worked for long enough since its last interruption. */
export function hasRecovered({ troubles, latestMs, intervalMs }: Recovery): boolean {
  const last = troubles.at(-1);
  if (last === undefined) return true;
  const previous = latestSeries(troubles, intervalMs).at(-2);
  const pauseMs = Math.max(last.longestPauseMs, previous === undefined ? 0 : last.startMs - previous.endMs);
  const outageEndMs = troubles.findLast(({ isOutage }) => isOutage)?.endMs ?? -Infinity;
  const provenMs = Math.max(last.endMs + proofMs(pauseMs, intervalMs), outageEndMs + recoveredMs(intervalMs));
  return latestMs >= provenMs + marginMs;
}

/**
 * Returns the times in which a client worked only on and off. Each lies between two acknowledgements, or ends
 * at Infinity if the client did not recover.
 */
export function onAndOffPeriods(samples: readonly Sample[], intervalMs: number): Trouble[] {
  const recovery = newRecovery(intervalMs);
  for (const sample of samples) noteOperation(recovery, sample);
  const unended = unendedTrouble(recovery);
  return recovery.troubles
    .filter(({ interruptions }) => interruptions > 1)
    .map((each) => (each === unended ? { ...each, endMs: Infinity } : each));
}

export const isInside = (atMs: number, { startMs, endMs }: Period): boolean => atMs > startMs && atMs < endMs;

/** Returns the operations with an error in place of each acknowledgement that was no recovery. */
export function withoutBriefSuccesses(samples: readonly Sample[], intervalMs: number): Sample[] {
  const periods = onAndOffPeriods(samples, intervalMs);
  return samples.map((sample) =>
    periods.some((period) => isInside(sample.endMs, period))
      ? { ...sample, error: sample.error ?? 'BRIEF' }
      : sample,
  );
}

/** Returns the operations that a record stores in columns. */
export function operationsOf({ dueMs, startMs, endMs, error }: Samples): Sample[] {
  return dueMs.map((due, n) => ({
    dueMs: due,
    startMs: startMs[n] ?? due,
    endMs: endMs[n] ?? due,
    error: error[n] ?? null,
  }));
}
