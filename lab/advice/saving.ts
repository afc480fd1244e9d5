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
   * How much shorter the longest stall in `window` would have been; 0 if only file locks benefit, null if not
   * known.
   */
  savesSeconds: number | null;
  /** How much shorter the time without new file locks would have been. */
  savesLockSeconds: number;
  /**
   * The window whose stall would be shorter; null if only file locks benefit, or if the gain is not known.
   */
  window: string | null;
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
