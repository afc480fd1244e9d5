/** The middle value, or the mean of the two middle values; 0 for an empty list. */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? 0) + (sorted[Math.ceil(middle)] ?? 0)) / 2;
}

/** Adds up counts by name: `{ EIO: 3 }` and `{ EIO: 1, EROFS: 2 }` give `{ EIO: 4, EROFS: 2 }`. */
export function sumByName(tables: readonly Readonly<Record<string, number>>[]): Record<string, number> {
  const sums = new Map<string, number>();
  for (const [name, n] of tables.flatMap((table) => Object.entries(table)))
    sums.set(name, (sums.get(name) ?? 0) + n);
  return Object.fromEntries(sums);
}

/** Summary of a few measurements, in seconds. */
export interface Distribution {
  count: number;
  least: number;
  quartiles: [lower: number, upper: number];
  median: number;
  worst: number;
  /** The interquartile range: the upper quartile minus the lower quartile. */
  spread: number;
}

/**
 * Median, quartiles and extremes; quantiles between two values are interpolated (Hyndman and Fan 1996,
 * definition 7).
 * @returns null for an empty list
 */
export function distributionOf(values: readonly number[]): Distribution | null {
  const sorted = [...values].sort((a, b) => a - b);
  const least = sorted[0];
  const worst = sorted.at(-1);
  if (least === undefined || worst === undefined) return null;
  const quantile = (fraction: number): number => {
    const index = fraction * (sorted.length - 1);
    const low = sorted[Math.floor(index)] ?? least;
    const high = sorted[Math.ceil(index)] ?? worst;
    return thousandths(low + (high - low) * (index - Math.floor(index)));
  };
  const quartiles: [number, number] = [quantile(0.25), quantile(0.75)];
  return {
    count: sorted.length,
    least,
    quartiles,
    median: quantile(0.5),
    worst,
    spread: thousandths(quartiles[1] - quartiles[0]),
  };
}

export function thousandths(seconds: number): number {
  return Math.round(seconds * 1000) / 1000;
}
