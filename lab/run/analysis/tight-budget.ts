import { isClientPhase } from '../../results/phases.ts';
import type { Phase, Window } from '../../results/record.ts';
import type { Timing } from '../../stack/prediction.ts';
import { sum } from '../../results/figures.ts';

/**
 * Limits a budget to twice the stall that timers, the cluster's work and client retries explain. The normal budget has allowances (extra
 * time for slow, busy hosts). Virtual time needs none, so the measured work is used instead, capped at its allowance.
 * @param timings what the clients wait for; the longest wait counts
 */
export function tightBudget(
  { budget, phases }: Pick<Window, 'budget' | 'phases'>,
  timings: readonly Timing[],
): Window['budget'] {
  const isDowntime = ({ name, includes }: Phase): boolean =>
    !isClientPhase(name) || name === 'write' || !includes.every(isClientPhase);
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
  const explained = Math.round(10 * (downtime + retries)) / 10;
  if (2 * explained >= budget.seconds || explained === 0) return budget;
  return {
    seconds: 2 * explained,
    terms: [
      {
        name: 'timers and work',
        seconds: downtime,
        from: `the worst case of the timers, plus the measured work; the settings allow at most ${roundUpToTenths(allowed)} s`,
      },
      {
        name: 'retries of the clients',
        seconds: retries,
        from: 'the worst case, provided that the cluster behaves as configured',
      },
      { name: 'margin', seconds: explained, from: 'a safety margin of 100 %' },
    ],
  };
}
