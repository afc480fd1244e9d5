import { lastFailedAttemptMs } from './attempts.ts';
import { after, between, longWaitMs, repairOrCommand, type Pattern } from './events.ts';
import type { Stall } from './stall.ts';
import { isBusy, servingAt, stateAt, type Span } from './states.ts';

/** Matches the events that bring a takeover or a restart forward. */
export const progress: Pattern = ({ kind }) =>
  /^(?:resource-st|takeover-(?:begun|complete)$|became-master$|promoted$|mounted$|address-added$|(?:vm-)?serving$)/.test(
    kind,
  );

/**
 * Returns true if the service was waiting for something that ended at `atMs`: from then on, the cluster works
 * without a pause until the service runs, and the client's next attempt succeeds. This tells a cause from
 * something that merely happened during the stall.
 */
export function wasAwaited(stall: Stall, atMs: number): boolean {
  if (atMs > stall.endMs) return stall.open;
  const doneMs = endOfWorkMs(stall, atMs);
  if (stall.endMs - doneMs <= longWaitMs) return true;
  const isServed = servingAt(stall, doneMs + 1).length > 0;
  return (
    isServed && !stall.open && lastFailedAttemptMs(stall, stall.endMs - longWaitMs) <= doneMs + longWaitMs
  );
}

/**
 * If the scenario repairs something during a wait or the work that follows it, the service may have been
 * waiting for that instead.
 */
export function wasRepairedDuring(stall: Stall, { fromMs, toMs }: Span): boolean {
  return between(stall, fromMs + longWaitMs, endOfWorkMs(stall, toMs), repairOrCommand).length > 0;
}

/** Returns the last moment of progress before the cluster next pauses, or before the stall ends. */
export function endOfWorkMs(stall: Stall, fromMs: number): number {
  let doneMs = fromMs;
  for (;;) {
    const next = after(stall, doneMs, progress);
    if (next === undefined || next.atMs > stall.endMs) return doneMs;
    const isPause = next.atMs - doneMs > longWaitMs && !isBusy(stall, stateAt(stall, next.atMs));
    if (isPause && !hasFenced(stall, doneMs, next.atMs)) return doneMs;
    doneMs = next.atMs;
  }
}

function hasFenced(stall: Stall, fromMs: number, toMs: number): boolean {
  return (after(stall, fromMs, { kind: 'fence-confirmed' })?.atMs ?? Infinity) <= toMs;
}
