import { combineJudgements, type Check, type Judgement } from '../check.ts';
import { drillStallsOf } from '../results/clients/drill-stalls.ts';
import { maxStallIn, type RunRecord, type Window } from '../results/record.ts';
import {
  limitOutsideWindows,
  stallsOutside,
  type OutsideStall,
} from '../results/clients/stalls-outside-windows.ts';
import { becauseIn } from '../explain/outages.ts';
import { highest } from '../results/figures.ts';

/**
 * Fails if a stall exceeds the budget of its window, or if a client stalls noticeably outside all windows.
 */
export const stallWithinBudget: Check = {
  name: 'stall-within-budget',
  harm: 'long-stall',
  judge(record) {
    if (record.windows.length === 0) return { verdict: 'unknown', message: 'no stall was measured' };
    if (record.kind !== 'built') return judgeRecoveryTime(record);
    const outside = stallsOutside(record);
    const judgements = record.windows.flatMap((window) => judgeWindow(window, record, outside));
    const strayStall = outside.find((stall) => stall.window === null);
    return combineJudgements(strayStall ? [...judgements, judgeOutside(strayStall, record)] : judgements);
  },
};

function judgeOutside(stall: OutsideStall, record: RunRecord): Judgement {
  const { client, seconds: length, startMs, endMs, open: neverEnded } = stall;
  const span = `from ${seconds(startMs / 1000)} to ${neverEnded ? 'the end of the run' : seconds(endMs / 1000)}`;
  return {
    verdict: 'fail',
    message: `${client} stalled for ${seconds(length)}${neverEnded ? '' : ' outside the measured windows'}, ${span}${becauseIn(record, startMs, endMs)}; the limit there is ${seconds(limitOutsideWindows(record))}`,
  };
}

/** A measurement of a real cluster has one limit, and one figure for it: the recovery time. */
function judgeRecoveryTime(record: RunRecord): Judgement {
  const stalls = drillStallsOf(record);
  const limit = maxStallIn(record) ?? Infinity;
  const longest = highest(stalls, (stall) => stall.seconds);
  if (longest === undefined) return { verdict: 'unknown', message: 'no stall was measured' };
  const failing = longest.seconds > limit ? longest : stalls.find(({ open }) => open);
  if (failing === undefined) {
    const message = `the longest stall was ${seconds(longest.seconds)} (${longest.client}), within the RTO of ${seconds(limit)}`;
    return { verdict: 'pass', message };
  }
  const { client, seconds: length, open, startMs = 0, endMs = 0 } = failing;
  const what = open
    ? `was still blocked at the end, after ${seconds(length)}`
    : `stalled for ${seconds(length)}`;
  const excess = length > limit ? `, ${seconds(length - limit)} over the RTO of ${seconds(limit)}` : '';
  return { verdict: 'fail', message: `${client} ${what}${excess}${becauseIn(record, startMs, endMs)}` };
}

function judgeWindow(window: Window, record: RunRecord, outside: readonly OutsideStall[]): Judgement[] {
  const { name, budget, stalls, without: excludedClient } = window;
  const budgetText = ({ budget: own = budget }: Window['stalls'][number]): string =>
    `the limit of ${seconds(own.seconds)}`;
  const silent = record.clients
    .map((client) => client.name)
    .filter((client) => client !== excludedClient && !stalls.some((stall) => stall.client === client));
  const unmeasured = silent.map((client): Judgement => {
    return { verdict: 'unknown', message: `no write of ${client} was acknowledged in ${name}` };
  });
  if (stalls.length === 0 && silent.length === 0)
    return [{ verdict: 'unknown', message: `no stall was measured in ${name}` }];

  const excessOf = (stall: Window['stalls'][number]): number =>
    stall.seconds - (stall.budget ?? budget).seconds;
  // A stall also fails if it outlasted the window (`open`). Report only the client that is furthest over its
  // budget.
  const failing = stalls.filter((stall) => excessOf(stall) > 0 || stall.open);
  const stall = highest(failing, excessOf);
  if (stall !== undefined) {
    const over = excessOf(stall);
    const full = outside.find((each) => each.window === name && each.client === stall.client);
    const later = full === undefined || full.open ? '' : `; it wrote again after ${seconds(full.seconds)}`;
    const what = stall.open
      ? `was still blocked at the end of ${name}, after ${seconds(stall.seconds)}`
      : `stalled for ${seconds(stall.seconds)} in ${name}`;
    const excess = `${over > 0 ? `${seconds(over)} over` : 'within'} ${budgetText(stall)}`;
    const because = becauseIn(record, stall.startMs, stall.endMs);
    const message = `${stall.client} ${what}, ${excess}${because}${later}`;
    return [{ verdict: 'fail', message }, ...unmeasured];
  }
  if (unmeasured.length > 0) return unmeasured;
  const longest = stalls.reduce((a, b) => (b.seconds > a.seconds ? b : a));
  const message = `the longest stall in ${name} was ${seconds(longest.seconds)} (${longest.client}), within ${budgetText(longest)}`;
  return [{ verdict: 'pass', message }];
}

function seconds(value: number): string {
  return `${value.toFixed(Math.abs(value) < 0.1 ? 3 : 1)} s`;
}
