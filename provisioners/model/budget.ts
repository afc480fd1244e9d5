import type { Budget } from '../../lab/stack.ts';
import { sum, type Delay } from '../../lab/software/delay.ts';

/**
 * Converts delays to the terms of a stall budget. The budget, the longest stall that passes, is the sum of
 * its terms.
 */
export function termsOf(delays: readonly Delay[]): Budget['terms'] {
  return delays.flatMap((delay) => {
    if (!('phase' in delay)) return delay;
    const { name, mostSeconds: seconds, from, phase, allowed = [{ name, seconds, from }] } = delay;
    return allowed.map((term) => ({ ...term, phases: [phase] }));
  });
}

/**
 * Adds up the terms. Each is first rounded up to 0.1 s, because a budget is an upper bound and should be easy
 * to read.
 */
export function budgetOf(terms: Budget['terms']): Budget {
  const rounded = terms.map((term) => ({ ...term, seconds: roundToTenths(term.seconds, Math.ceil) }));
  return { seconds: roundToTenths(sum(rounded), Math.round), terms: rounded };
}

/** Rounds to tenths of a second, ignoring floating-point error. */
function roundToTenths(seconds: number, round: (tenths: number) => number): number {
  return round(Number((seconds * 10).toFixed(6))) / 10;
}
