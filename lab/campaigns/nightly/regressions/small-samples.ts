import { studentt } from 'jstat';
import { gammaln, mean, variance } from 'simple-statistics';

/**
 * One-sided Fisher's exact test: the probability of at least this many failures in the first group if both
 * fail equally often.
 */
export function fisherHigher(
  first: { failed: number; of: number },
  second: { failed: number; of: number },
): number {
  const failed = first.failed + second.failed;
  const all = first.of + second.of;
  let p = 0;
  for (let k = first.failed; k <= Math.min(failed, first.of); k++)
    p += Math.exp(logBinomial(first.of, k) + logBinomial(second.of, failed - k) - logBinomial(all, failed));
  return Math.min(1, p);
}

function logBinomial(of: number, chosen: number): number {
  return gammaln(of + 1) - gammaln(chosen + 1) - gammaln(of - chosen + 1);
}

/** The variance of a cell's stalls on a logarithmic scale (see `logScaled`), with its degrees of freedom. */
export interface Spread {
  variance: number;
  degrees: number;
}

/** A logarithmic scale, nearly linear for stalls far below a second. */
function logScaled(seconds: number): number {
  return Math.log(1 + seconds);
}

/** Returns the pooled variance of several samples, each measured around its own mean. */
export function spreadWithin(samples: readonly (readonly number[])[]): Spread {
  let squares = 0;
  let degrees = 0;
  for (const sample of samples) {
    if (sample.length < 2) continue;
    squares += variance(sample.map(logScaled)) * sample.length;
    degrees += sample.length - 1;
  }
  return { variance: degrees === 0 ? 0 : squares / degrees, degrees };
}

/** Combines the variances of all cells, weighted by their degrees of freedom. */
export function pooledSpread(spreads: readonly Spread[]): Spread {
  const degrees = spreads.reduce((sum, each) => sum + each.degrees, 0);
  const squares = spreads.reduce((sum, each) => sum + each.variance * each.degrees, 0);
  return { variance: degrees === 0 ? 0 : squares / degrees, degrees };
}

/** How much weight the spread of the other cells gets in the test of one cell, in degrees of freedom. */
const borrowedDegrees = 4;
/** The minimum variance. The write interval and the inaccuracy of the clocks always cause this much. */
const minVariance = 0.01 ** 2;

/**
 * Student's t-test for samples that are too small for the rank test. The other cells contribute to the
 * variance like `borrowedDegrees` observations (moderated t-test, Smyth 2004).
 * @returns one-sided probabilities, like `rankTest`; 1 if the spread is unknown
 */
export function spreadTest(
  first: readonly number[],
  second: readonly number[],
  all: Spread,
): { higher: number; lower: number } {
  const own = spreadWithin([first, second]);
  const borrowed = Math.min(borrowedDegrees, all.degrees);
  const degrees = own.degrees + borrowed;
  if (degrees === 0 || first.length === 0 || second.length === 0) return { higher: 1, lower: 1 };
  const assumed = Math.max(minVariance, (own.variance * own.degrees + all.variance * borrowed) / degrees);
  const difference = mean(first.map(logScaled)) - mean(second.map(logScaled));
  const t = difference / Math.sqrt(assumed * (1 / first.length + 1 / second.length));
  return { higher: studentt.sf(t, degrees), lower: studentt.sf(-t, degrees) };
}
