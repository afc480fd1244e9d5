import { isClientPhase } from '../../results/phases.ts';
import type { Phase, Window } from '../../results/record.ts';
import type { Timing } from '../../stack/prediction.ts';
import { sum } from '../../results/figures.ts';

/**
 * Lowers a budget to 2 × (downtime + the longest wait for a client's retry). Used in virtual time, which needs no margin for slow hosts.
 * It takes the measured downtime, adds how much later each timer could have expired, and caps the sum at the normal budget.
 * @param timings the timers of the expected takeover, followed by those of other outcomes that could make clients wait longer
 */
export function tightBudget(
  { budget, phases }: Pick<Window, 'budget' | 'phases'>,
  timings: readonly Timing[],
): Window['budget'] {
  const isDowntime = ({ name, includes: mergedPhases }: Phase): boolean =>
    !isClientPhase(name) || name === 'write' || !mergedPhases.every(isClientPhase);
  const measured = sum(phases.filter(isDowntime).map(({ seconds }) => seconds ?? 0));
  // The timers may have expired as early as possible in this run, so add the difference to their worst case.
  const slack = sum(
    timings[0]?.timers.map(({ leastSeconds, mostSeconds }) => mostSeconds - leastSeconds) ?? [],
  );
  const allowed = sum(
    budget.terms.filter((term) => term.phases?.every(isClientPhase) !== true).map(({ seconds }) => seconds),
  );
  const roundUpToTenths = (seconds: number): number => Math.ceil(seconds * 10) / 10;
  const downtime = roundUpToTenths(Math.min(measured + slack, allowed));
  const retries = roundUpToTenths(
    Math.max(...timings.map(({ clients }) => (clients.expectedSeconds ?? clients.mostSeconds)(downtime))),
  );
  const worstStall = Math.round(10 * (downtime + retries)) / 10;
  if (2 * worstStall >= budget.seconds || worstStall === 0) return budget;
  return {
    seconds: 2 * worstStall,
    terms: [
      {
        name: 'timers and work',
        seconds: downtime,
        from: `the worst case of the timers, plus the measured work; the settings allow at most ${roundUpToTenths(allowed)} s`,
      },
      {
        name: 'retries of the clients',
        seconds: retries,
        from: 'the longest wait for a retry, except waits that this cluster avoids, such as a full grace period',
      },
      { name: 'margin', seconds: worstStall, from: 'a safety margin of 100 %' },
    ],
  };
}
