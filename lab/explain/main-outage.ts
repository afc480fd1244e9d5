import { maxStallIn, type RunRecord, type Window } from '../results/record.ts';
import { limitOutsideWindows } from '../results/clients/stalls-outside-windows.ts';
import { historyOf } from './history/history.ts';
import { secondsWithoutSafeServer } from './history/owed-service.ts';
import { outagesOf, type Outage } from './outages.ts';

/**
 * The checks that limit a stall. `stall-when-owed` does not count the time in which no server could have
 * served safely.
 */
export const stallChecks = ['stall-within-budget', 'stall-when-owed'];

export const failedStallCheck = ({ checks }: RunRecord): boolean =>
  checks.some(({ harm }) => harm === 'long-stall');

/**
 * Returns the outage that a report is mainly about: the longest one that exceeded its limit, or else the
 * longest.
 */
export function mainOutage(record: RunRecord): Outage | undefined {
  const rank = (outage: Outage): number => Number(isOverLimit(outage, record));
  return outagesOf(record).toSorted((a, b) => rank(b) - rank(a) || b.seconds - a.seconds)[0];
}

/** Returns the stall limit that applies to an outage; undefined if no window measured that outage. */
export function budgetOf(outage: Outage, { windows }: RunRecord): Window['budget'] | undefined {
  const { client, startMs, endMs, open } = outage;
  const overlapsOutage = (stall: Window['stalls'][number]): boolean =>
    stall.client === client && stall.startMs < endMs && stall.endMs > startMs;
  const window =
    windows.find((each) => each.stalls.some(overlapsOutage)) ??
    windows.find((each) => !open && each.startMs <= endMs && endMs <= each.endMs);
  return window?.stalls.find((stall) => stall.client === client)?.budget ?? window?.budget;
}

export function isOverLimit(outage: Outage, record: RunRecord): boolean {
  if (!failedStallCheck(record)) return false;
  return record.checks.some(({ name }) => name === 'stall-when-owed')
    ? outage.seconds - secondsWithoutSafeServer(historyOf(record), outage) > (maxStallIn(record) ?? Infinity)
    : outage.seconds > (budgetOf(outage, record)?.seconds ?? limitOutsideWindows(record));
}
