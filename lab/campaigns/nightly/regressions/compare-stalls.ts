import { median } from '../../../util/statistics.ts';
import type { Rules } from '../../../results/nights/judgement.ts';
import { rankTest, shiftBetween } from './rank-test.ts';
import { spreadTest, type Spread } from './small-samples.ts';

export interface Significance {
  /** Accepted probability of a false alarm in each comparison. */
  level: number;
  /** The variance of the stalls, pooled over all cells of the night. */
  spread: Spread;
}

export interface Comparison {
  /** How much longer the stalls are now; negative if they are shorter. */
  seconds: number;
  /** The same change as a fraction of `beforeMedian`. */
  share: number;
  /** The one-sided p-value, in the direction of the shift. */
  pValue: number;
  way: 'slower' | 'faster' | 'same';
  beforeMedian: number;
  nowMedian: number;
}

/**
 * The smallest divisor for `share` (the usual write interval), so that a tiny earlier stall does not give a
 * huge percentage.
 */
const minBaseSeconds = 0.1;
/**
 * Two samples "barely overlap" (see `pValueOf`) if the rank test gives at most this p-value, or the lowest
 * that it can give.
 */
const rankTestThreshold = 0.01;

/**
 * Compares two non-empty samples of stalls in seconds. A change counts if it is large enough to matter and
 * unlikely to be chance.
 */
export function compareStalls(
  now: readonly number[],
  before: readonly number[],
  significance: Significance,
  rules: Rules,
): Comparison {
  const change = changeOf(now, before, rules);
  const pValue = pValueOf(now, before, change.seconds >= 0, significance, rules);
  return { ...change, pValue, way: pValue > significance.level ? 'same' : change.way };
}

/**
 * Returns how much the stalls changed. `way` is `same` below the thresholds in the rules. Does not test for
 * significance.
 */
export function changeOf(
  now: readonly number[],
  before: readonly number[],
  rules: Rules,
): Omit<Comparison, 'pValue'> {
  const beforeMedian = median(before);
  const seconds = shiftBetween(now, before);
  const share = seconds / Math.max(beforeMedian, minBaseSeconds);
  const matters = Math.abs(share) >= rules.shiftShare && Math.abs(seconds) >= rules.shiftSeconds;
  const way = !matters ? 'same' : seconds > 0 ? 'slower' : 'faster';
  return { seconds, share, beforeMedian, nowMedian: median(now), way };
}

/**
 * Returns the p-value of a change. Uses the rank test if there are enough runs to reach the significance
 * level. With fewer runs, uses Student's t-test with the pooled spread of all cells, but only if the two
 * samples barely overlap.
 */
function pValueOf(
  now: readonly number[],
  before: readonly number[],
  isSlower: boolean,
  { level, spread }: Significance,
  { nightShare }: Rules,
): number {
  // Discount the normal variation between nights (`nightShare`) from tonight's stalls, so that only a larger
  // change counts.
  const corrected = now.map((stall) => (isSlower ? stall / (1 + nightShare) : stall * (1 + nightShare)));
  const ranks = rankTest(corrected, before);
  const side = isSlower ? 'higher' : 'lower';
  const roundingTolerance = 1 + 1e-9;
  if (
    ranks.minPValue <= level ||
    ranks[side] > Math.max(rankTestThreshold, ranks.minPValue * roundingTolerance)
  )
    return ranks[side];
  return spreadTest(corrected, before, spread)[side];
}

/** Returns true if the stalls seem longer, but more runs are needed to confirm it. */
export function isSuspicious(
  now: readonly number[],
  before: readonly number[],
  significance: Significance,
  rules: Rules,
): boolean {
  const { seconds, share } = changeOf(now, before, rules);
  if (share < rules.shiftShare / 2 || seconds < rules.shiftSeconds / 2) return false;
  const lenient = { level: rules.suspicion, spread: significance.spread };
  if (pValueOf(now, before, true, lenient, { ...rules, nightShare: 0 }) > rules.suspicion) return false;
  const compared = compareStalls(now, before, significance, rules);
  return !(compared.way === 'slower' && compared.pValue <= significance.level * certaintyFactor);
}

/**
 * A slowdown is certain once its p-value is below this fraction of the level. The margin is needed because
 * the test is repeated.
 */
const certaintyFactor = 0.1;
