import { holderOf, type HoldingPeriod } from '../record.ts';

/**
 * In real time, overlaps up to this length are ignored: a busy host can delay frames and timestamps that
 * much.
 */
export const overlapToleranceMs = 250;
/**
 * In virtual time, this is added to the clocks' uncertainty, to allow for scheduling delays inside the guest.
 */
const stampDelayMs = 10;

/** A time in which two servers held the same address, service or primary role. */
export interface Overlap extends Pick<HoldingPeriod, 'of' | 'subject' | 'fromMs' | 'toMs'> {
  /** The two holders, the earlier one first. */
  holders: readonly [string, string];
}

export function overlapsOf(periods: readonly HoldingPeriod[]): Overlap[] {
  const inOrder = [...periods].sort((a, b) => a.fromMs - b.fromMs);
  return inOrder.flatMap((a, i) =>
    inOrder.slice(i + 1).flatMap((b) => {
      const toMs = Math.min(a.toMs, b.toMs);
      const isConflict = a.of === b.of && a.subject === b.subject && holderOf(a) !== holderOf(b);
      return isConflict && toMs - b.fromMs > toleranceMs(b, a.toMs < b.toMs ? a : b)
        ? [{ of: a.of, subject: a.subject, holders: [holderOf(a), holderOf(b)], fromMs: b.fromMs, toMs }]
        : [];
    }),
  );
}

/** Returns the split brains of a run: the times in which two servers were primary. */
export const splitsOf = ({ tenures }: { tenures: readonly HoldingPeriod[] }): Overlap[] =>
  overlapsOf(tenures.filter(({ of }) => of === 'replica'));

/** Returns each time that an address or a primary role passed from one server to another. */
export function movesOf(periods: readonly HoldingPeriod[]): Record<'from' | 'to', HoldingPeriod>[] {
  return periods.flatMap((to, n) => {
    const from = periods.slice(0, n).findLast(({ of, subject }) => of === to.of && subject === to.subject);
    return from === undefined || from.node === to.node ? [] : { from, to };
  });
}

/**
 * Returns the measurement tolerance of an overlap, from the holding period that starts it and the period that
 * ends it.
 */
function toleranceMs(opening: HoldingPeriod, closing: HoldingPeriod): number {
  const begins = opening.uncertaintyMs;
  const ends = closing.uncertaintyMs;
  if (begins === undefined || ends === undefined) return overlapToleranceMs;
  return Math.min(overlapToleranceMs, begins.from + ends.to + stampDelayMs);
}
