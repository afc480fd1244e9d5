import type { Advice } from '../results/advice.ts';
import { phaseLabel } from '../results/phases.ts';
import type { Phase } from '../results/record.ts';

/** What a piece of advice would have saved in a run. */
export interface Saving {
  advice: Advice;
  /** Label of the phase that it shortens. */
  phase: string;
  /** The duration of the phase, summed over all windows. */
  seconds: number;
  /** The setting that determines the phase's length, e.g. `deadtime=10`. */
  governedBy: string | null;
  /**
   * How much shorter the longest stall in `window` would be on average; 0 if only file locks benefit, null if
   * not known.
   */
  savesSeconds: number | null;
  /** The least and the most that a single run can gain. Set if `window` is. */
  range?: SavedRange;
  /** How much shorter the time without new file locks would have been. */
  savesLockSeconds: number;
  /**
   * The window whose stall would be shorter; null if only file locks benefit, or if the gain is not known.
   */
  window: string | null;
}

export interface SavedRange {
  leastSeconds: number;
  mostSeconds: number;
}

/** Returns the range that covers what a change would save in each of several runs. */
export function rangeOfAll(savings: readonly Saving[]): SavedRange {
  const ranges = savings.flatMap(({ range }) => range ?? []);
  return {
    leastSeconds: Math.min(...ranges.map(({ leastSeconds }) => leastSeconds)),
    mostSeconds: Math.max(...ranges.map(({ mostSeconds }) => mostSeconds)),
  };
}

/** Returns one figure for a range, if that is within 25 % or one second of every gain in the range. */
export function figureFor({ leastSeconds, mostSeconds }: SavedRange): number | undefined {
  const middle = (leastSeconds + mostSeconds) / 2;
  const figure = middle < 1.5 ? middle : Math.round(middle);
  const isClose = (gain: number): boolean => Math.abs(figure - gain) <= Math.max(1, 0.25 * gain);
  return isClose(leastSeconds) && isClose(mostSeconds) ? figure : undefined;
}

/** The same retry of a client comes this much sooner or later from one run to the next. */
const jitterSeconds = 0.2;

/** Widens a range to whole seconds. */
export function inWholeSeconds({ leastSeconds, mostSeconds }: SavedRange): SavedRange {
  return {
    leastSeconds: Math.max(0, Math.floor(leastSeconds - jitterSeconds)),
    mostSeconds: Math.ceil(mostSeconds + jitterSeconds),
  };
}

/** Returns advice on a phase, without knowing what it saves. */
export function unknownSaving(advice: Advice, { name, seconds, governedBy }: Phase): Saving {
  return {
    advice,
    phase: phaseLabel(name),
    seconds: seconds ?? 0,
    governedBy: governedBy ?? null,
    savesSeconds: null,
    savesLockSeconds: 0,
    window: null,
  };
}

/** Advice is only given for what took this much of a wait, or would save this much. */
export const notableSeconds = (waitSeconds: number | null): number =>
  Math.max(0.5, 0.05 * (waitSeconds ?? 0));
