import { quantileSorted } from 'simple-statistics';
import { thousandths } from './statistics.ts';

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
  const quantile = (fraction: number): number => thousandths(quantileSorted(sorted, fraction));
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
