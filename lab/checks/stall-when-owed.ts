import type { Check } from '../check.ts';
import { highest } from '../results/figures.ts';
import { maxStallIn } from '../results/record.ts';
import { gapsOfRun, stallsOutside } from '../results/clients/stalls-outside-windows.ts';
import { blindPeriods, historyOf, periodsOf } from '../explain/history/history.ts';
import { secondsWithoutSafeServer } from '../explain/history/owed-service.ts';
import { becauseIn } from '../explain/outages.ts';

/**
 * Fails if a stall exceeds the user's limit (--max-stall), not counting the time in which no server could
 * have served safely. Passes without such a limit, because no budget can be calculated for an arbitrary
 * sequence of faults.
 */
export const stallWhenOwed: Check = {
  name: 'stall-when-owed',
  harm: 'long-stall',
  judge(record) {
    if (record.windows.length === 0) return { verdict: 'unknown', message: 'no stall was measured' };
    const limit = maxStallIn(record);
    const history = historyOf(record);
    const endless = stallsOutside(record).find(({ open, window }) => open && window === null);
    if (limit === undefined && endless)
      return { verdict: 'unknown', message: `${endless.client} was still blocked when the writers stopped` };
    if (limit === undefined) return { verdict: 'pass', message: 'no limit was set with --max-stall' };
    // A window lists only the longest stall of each client. That one may be unavoidable, so check the shorter
    // ones too.
    const all = [...record.windows.flatMap(({ stalls }) => stalls), ...gapsOfRun(record)];
    const owed = all.map((gap) => ({
      ...gap,
      seconds: gap.seconds - secondsWithoutSafeServer(history, gap),
    }));
    const worst = highest(owed, ({ seconds }) => seconds);
    if (!worst || worst.seconds <= limit)
      return { verdict: 'pass', message: 'no stall exceeded --max-stall' };
    const periods = periodsOf(history, worst.startMs, worst.endMs);
    const isStateKnown = periods.length > 0 && blindPeriods(periods).length === 0;
    const message = `${isStateKnown ? 'although a server could have served, ' : ''}${worst.client} waited ${worst.seconds.toFixed(1)} s${becauseIn(record, worst.startMs, worst.endMs)}; the limit is ${limit} s`;
    return { verdict: 'fail', message };
  },
};
