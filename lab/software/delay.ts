import type { PhaseName } from '../results/phases.ts';
import type { Budget } from '../stack.ts';
import type { Timing } from '../stack/timing.ts';

/**
 * Either a timer, or an allowance: a fixed time granted for work such as running scripts. Only the budget
 * uses allowances.
 */
export type Delay = Timer | Budget['terms'][number];

export type Timer = Timing['timers'][number] & {
  phase: PhaseName;
  /** The terms that this timer adds to the budget (default: one term, the timer's maximum duration). */
  allowed?: Budget['terms'];
};

export function sum(terms: readonly { seconds: number }[]): number {
  return terms.reduce((total, term) => total + term.seconds, 0);
}
