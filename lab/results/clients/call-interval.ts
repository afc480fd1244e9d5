// The calls of the user's own client in a measurement of a real cluster.

/** A measurement begins after this many successful calls. */
export const firstCalls = 3;
/** The usual length of a call is taken from no more than this many. */
export const timedCalls = 100;

/**
 * Returns the time between two successes that is no stall, because calls may always take longer than their
 * interval. Neither slow first calls nor calls that are slow after the fault raise it.
 * @param durationsMs those of the successful calls, from the first
 */
export function callIntervalMs(intervalMs: number, durationsMs: readonly number[]): number {
  const usualMs = Math.min(
    lowMedianOf(durationsMs.slice(0, firstCalls)),
    lowMedianOf(durationsMs.slice(0, timedCalls)),
  );
  return Math.max(intervalMs, Math.round(usualMs));
}

const lowMedianOf = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor((values.length - 1) / 2)] ?? 0;
