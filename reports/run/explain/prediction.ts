import { shortSeconds } from '../../../lab/results/figures.ts';
import type { Window } from '../../../lab/results/record.ts';
import { ordinaryWriteSeconds } from './parts.ts';

/** How a stall compares with the floor, the shortest stall that the timers allow. `open`: it has not ended. */
export type Standing = 'not predicted' | 'below the floor' | 'open';

export function standingOf({ prediction, stallSeconds, stalls, worst: worstClient }: Window): Standing {
  if (prediction === null || stallSeconds === null || stallSeconds < ordinaryWriteSeconds)
    return 'not predicted';
  if (stalls.some((stall) => stall.client === worstClient && stall.open)) return 'open';
  return stallSeconds < prediction.floorSeconds ? 'below the floor' : 'not predicted';
}

/** True if a stall is shorter than its timers allow. This never makes a check fail. */
export const isSurprising = (window: Window): boolean => standingOf(window) === 'below the floor';

/** The prediction in one line; empty where there is none. */
export function predictionLine({ prediction }: Window): string {
  const floorSeconds = prediction?.floorSeconds ?? 0;
  return floorSeconds > 0 ? `expected: at least ${shortSeconds(floorSeconds)}, from timers alone` : '';
}

/** The prediction, and whether the stall contradicts it. */
export function predictionSentences(window: Window): string[] {
  const { prediction, stallSeconds } = window;
  if (prediction === null || stallSeconds === null) return [];
  if (stallSeconds < ordinaryWriteSeconds) return ['There was no stall to compare with a prediction.'];
  if (prediction.floorSeconds === 0) return ['No timer makes clients wait in this window.'];
  const floor = `Timers alone account for at least ${shortSeconds(prediction.floorSeconds)}.`;
  if (!isSurprising(window)) return [floor];
  return [floor, 'Unexpected: the stall is shorter than its timers allow, so something else ended it.'];
}
