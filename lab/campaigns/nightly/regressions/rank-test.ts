import { medianSorted, wilcoxonRankSum } from 'simple-statistics';

interface RankTest {
  /** The probability that the first sample ranks this high or higher by chance. */
  higher: number;
  /** The probability that the first sample ranks this low or lower by chance. */
  lower: number;
  /**
   * The smallest possible p-value for samples of these sizes. If it is above the required level, the test
   * cannot decide.
   */
  minPValue: number;
}

/**
 * Exact Wilcoxon-Mann-Whitney test, with mid-ranks for equal values. Makes no assumption about the
 * distribution. The package simple-statistics provides only the rank sum, without a p-value.
 */
export function rankTest(first: readonly number[], second: readonly number[]): RankTest {
  if (first.length === 0 || second.length === 0) return { higher: 1, lower: 1, minPValue: 1 };
  const sorted = [...first, ...second].sort((a, b) => a - b);
  // Doubled, so that mid-ranks are whole numbers.
  const doubledRanks = sorted.map((value) => sorted.indexOf(value) + sorted.lastIndexOf(value) + 2);
  const sum = Math.round(2 * wilcoxonRankSum([...first], [...second]));
  const counts = subsetSums(doubledRanks, first.length);
  const total = (some: Float64Array): number => some.reduce((a, b) => a + b, 0);
  const below = total(counts.subarray(0, sum + 1));
  const above = total(counts.subarray(sum));
  const all = total(counts);
  return { higher: above / all, lower: below / all, minPValue: 1 / all };
}

const cache = new Map<string, Float64Array>();
const maxCacheSize = 200;

/**
 * Counts the subsets of `size` ranks that have each sum. Without ties, the result depends only on the sample
 * sizes, so it is cached.
 */
function subsetSums(sorted: readonly number[], size: number): Float64Array {
  const hasNoTies = sorted.every((rank, i) => rank === 2 * (i + 1));
  const key = `${size} of ${sorted.length}`;
  const cached = hasNoTies ? cache.get(key) : undefined;
  if (cached !== undefined) return cached;
  const maxSum = sorted.slice(-size).reduce((sum, rank) => sum + rank, 0);
  const width = maxSum + 1;
  // Row k counts the subsets of k ranks, among the ranks processed so far.
  const table = new Float64Array((size + 1) * width);
  table[0] = 1;
  let maxSumSoFar = 0;
  for (const [i, rank] of sorted.entries()) {
    maxSumSoFar = Math.min(maxSum, maxSumSoFar + rank);
    for (let k = Math.min(size, i + 1); k >= 1; k--)
      for (let sum = maxSumSoFar; sum >= rank; sum--) {
        const without = table[(k - 1) * width + sum - rank] ?? 0;
        if (without !== 0) table[k * width + sum] = (table[k * width + sum] ?? 0) + without;
      }
  }
  const counts = table.slice(size * width);
  if (hasNoTies) {
    if (cache.size >= maxCacheSize) cache.clear();
    cache.set(key, counts);
  }
  return counts;
}

/**
 * Hodges-Lehmann estimate of the shift between two samples: the median of all pairwise differences. Robust
 * against outliers.
 */
export function shiftBetween(first: readonly number[], second: readonly number[]): number {
  return medianSorted(first.flatMap((a) => second.map((b) => a - b)).sort((a, b) => a - b));
}
