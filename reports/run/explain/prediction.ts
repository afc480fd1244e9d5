import type { Window } from '../../../lab/results/record.ts';
import { counted } from '../../../lab/util/text/counted.ts';
import { ordinaryWriteSeconds } from './parts.ts';
import { shortSeconds } from '../../../lab/results/figures.ts';

/**
 * How a stall compares with its prediction. The floor is the shortest stall that the timers allow; the band
 * is the expected range.
 */
export type Standing =
  | 'not predicted'
  | 'below the floor'
  | 'below the band'
  | 'within the band'
  | 'above the band'
  | 'open';

/**
 * Compares a stall with its prediction. A stall that has not ended is `open`, unless it is already above the
 * band.
 */
export function standingOf({ prediction, stallSeconds, stalls, worst: worstClient }: Window): Standing {
  if (prediction === null || stallSeconds === null || stallSeconds < ordinaryWriteSeconds)
    return 'not predicted';
  const { floorSeconds, band } = prediction;
  if (band !== null && stallSeconds > band.toSeconds) return 'above the band';
  if (stalls.some((stall) => stall.client === worstClient && stall.open)) return 'open';
  if (stallSeconds < floorSeconds) return 'below the floor';
  if (band === null) return 'not predicted';
  return stallSeconds < band.fromSeconds ? 'below the band' : 'within the band';
}

/** True if a stall differs from its prediction. This never makes a check fail. */
export function isSurprising(window: Window): boolean {
  return isUnexpected(standingOf(window));
}

export function isUnexpected(standing: Standing): boolean {
  return standing === 'below the floor' || standing === 'below the band' || standing === 'above the band';
}

/** The prediction in one line; empty where there is none. */
export function predictionLine({ prediction }: Window): string {
  if (prediction === null) return '';
  const { floorSeconds, expectedSeconds, band, records } = prediction;
  if (expectedSeconds === null || band === null)
    return floorSeconds > 0 ? `expected: at least ${shortSeconds(floorSeconds)}, from timers alone` : '';
  return `expected from ${counted(records, 'earlier run')}: ${shortSeconds(band.fromSeconds)} to ${shortSeconds(band.toSeconds)}`;
}

/** The prediction, what it is made of, and how the stall compares with it. */
export function predictionSentences(window: Window): string[] {
  const { prediction, stallSeconds } = window;
  if (prediction === null || stallSeconds === null) return [];
  if (stallSeconds < ordinaryWriteSeconds) return ['There was no stall to compare with a prediction.'];
  const { floorSeconds, expectedSeconds, band, basis, terms } = prediction;
  const floor =
    floorSeconds > 0
      ? `Timers alone account for at least ${shortSeconds(floorSeconds)}.`
      : 'No timer makes clients wait in this window.';
  const standing = standingOf(window);
  const belowFloor = 'Unexpected: the stall is shorter than its timers allow, so something else ended it.';
  if (expectedSeconds === null || band === null)
    return [
      floor,
      `No more precise prediction is possible: ${basis}.`,
      ...(standing === 'below the floor' ? [belowFloor] : []),
    ];
  const why = terms.map((term) => `${shortSeconds(term.seconds)} ${term.name}: ${term.from}`).join('; ');
  const range = `${shortSeconds(band.fromSeconds)} to ${shortSeconds(band.toSeconds)}`;
  const outcomes: Partial<Record<Standing, string>> = {
    'above the band': `Unexpected: the stall is longer than the expected ${range}.`,
    'below the band': `Unexpected: the stall is shorter than the expected ${range}.`,
    'below the floor': belowFloor,
    open: 'The stall had not ended when the window closed, so it cannot be compared.',
  };
  return [
    floor,
    `Expected: ${shortSeconds(expectedSeconds)} (${range}), ${basis}: ${why}.`,
    outcomes[standing] ?? `Measured: ${shortSeconds(stallSeconds)}, as expected.`,
  ];
}
