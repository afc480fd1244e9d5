import { isClientPhase } from '../../results/phases.ts';
import type { Phase, Window } from '../../results/record.ts';
import type { Timing } from '../../stack/timing.ts';
import { sum } from '../../results/figures.ts';

/**
 * Lowers a budget to 2 × (downtime + the longest wait for a client's retry). Used in virtual time, which
 * needs no margin for slow hosts. The downtime is the measured time without service, plus the amount by which
 * each cluster timer can vary. It is capped at the normal budget minus its allowance for the clients'
 * retries.
 * @param timings one entry for each way in which the cluster may react to the fault, with the expected one
 *   first
 */
export function tightBudget(
  { budget, phases }: Pick<Window, 'budget' | 'phases'>,
  timings: readonly Timing[],
): Window['budget'] {
  // Every phase is downtime, except those that only wait for the client. 'write' counts too, because it waits
  // for the server. If the end of a takeover phase was not seen, that phase is included in the next one,
  // which then counts as well.
  const isDowntime = ({ name, includes: mergedPhases }: Phase): boolean =>
    !isClientPhase(name) || name === 'write' || !mergedPhases.every(isClientPhase);
  // Once the cluster has done its part, time that nothing explains must not raise the limit.
  const lastKnown = phases.findLastIndex(
    (each) => isDowntime(each) && !['unexplained', 'open'].includes(each.name),
  );
  const untilServiceBack = lastKnown < 0 ? phases : phases.slice(0, lastKnown + 1);
  const measured = sum(untilServiceBack.filter(isDowntime).map(({ seconds }) => seconds ?? 0));
  // The timers may have expired as early as possible in this run, so add the difference to their worst case.
  const slack = sum(
    timings[0]?.timers.map(({ leastSeconds, mostSeconds }) => mostSeconds - leastSeconds) ?? [],
  );
  const maxDowntime = sum(
    budget.terms.filter((term) => term.phases?.every(isClientPhase) !== true).map(({ seconds }) => seconds),
  );
  const roundUpToTenths = (seconds: number): number => Math.ceil(seconds * 10) / 10;
  const downtime = roundUpToTenths(Math.min(measured + slack, maxDowntime));
  // For each possible reaction, calculate how long clients may need to resume after this downtime, and take
  // the maximum.
  const retries = roundUpToTenths(
    Math.max(...timings.map(({ clients }) => (clients.expectedSeconds ?? clients.mostSeconds)(downtime))),
  );
  const worstStall = Math.round(10 * (downtime + retries)) / 10;
  if (2 * worstStall >= budget.seconds || worstStall === 0) return budget;
  return {
    seconds: 2 * worstStall,
    terms: [
      {
        name: 'downtime of the service',
        seconds: downtime,
        from: `the worst case of the timers, plus the measured time to stop and start resources; capped at ${roundUpToTenths(maxDowntime)} s`,
      },
      {
        name: 'retries of the clients',
        seconds: retries,
        from: 'the longest time that a client of this cluster should need to resume once the service is back',
      },
      { name: 'margin', seconds: worstStall, from: 'a safety margin of 100 %' },
    ],
  };
}
