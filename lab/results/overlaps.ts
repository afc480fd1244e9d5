import { holderOf, type HoldingPeriod } from './record.ts';

/** In real time, shorter overlaps prove nothing: a busy host delays frames, and the programs that stamp the events. */
export const overlapToleranceMs = 250;
/** In virtual time, only the guest's own scheduler delays the program that stamps an event. */
const stampDelayMs = 10;

/** A time in which two servers held the same thing. */
export interface Overlap {
  of: HoldingPeriod['of'];
  /** Which one, where there are several. */
  subject: string | undefined;
  /** The one that held it first comes first. */
  holders: readonly [string, string];
  fromMs: number;
  toMs: number;
}

export function overlapsOf(periods: readonly HoldingPeriod[]): Overlap[] {
  const inOrder = [...periods].sort((a, b) => a.fromMs - b.fromMs);
  return inOrder.flatMap((a, i) =>
    inOrder.slice(i + 1).flatMap((b) => {
      const toMs = Math.min(a.toMs, b.toMs);
      const isSame = a.of === b.of && a.subject === b.subject && holderOf(a) !== holderOf(b);
      return isSame && toMs - b.fromMs > toleranceMs(b, a.toMs < b.toMs ? a : b)
        ? [{ of: a.of, subject: a.subject, holders: [holderOf(a), holderOf(b)], fromMs: b.fromMs, toMs }]
        : [];
    }),
  );
}

/** An overlap lasts from the beginning of one holding period to the end of the same or another one. */
function toleranceMs(
  { uncertaintyMs: begins }: HoldingPeriod,
  { uncertaintyMs: ends }: HoldingPeriod,
): number {
  if (begins === undefined || ends === undefined) return overlapToleranceMs;
  return Math.min(overlapToleranceMs, begins.from + ends.to + stampDelayMs);
}
