import { worstFirst, type Check, type Judgement } from '../check.ts';
import type { RunRecord, Window } from '../results/record.ts';
import { stallsOutside, unnoticedSeconds, type OutsideStall } from '../results/stalls-outside-windows.ts';
import { becauseIn } from '../results/state/story/outages.ts';

/** No client stalled for longer than the settings of the stack allow. Outside the measured windows, stalls must be short. */
export const stallWithinBudget: Check = {
  name: 'stall-within-budget',
  judge(record: RunRecord): Judgement {
    if (record.windows.length === 0) return { verdict: 'unknown', message: 'no stall was measured' };
    const outside = stallsOutside(record);
    return worstFirst([
      ...record.windows.flatMap((window) => judgeWindow(window, record, outside)),
      ...outside
        .filter((stall) => stall.window === null)
        .slice(0, 1)
        .map((stall) => judgeOutside(stall, record)),
    ]);
  },
};

function judgeOutside(
  { client, seconds: length, startMs, endMs, open }: OutsideStall,
  record: RunRecord,
): Judgement {
  const span = open
    ? `from ${seconds(startMs / 1000)} to the end of the run`
    : `from ${seconds(startMs / 1000)} to ${seconds(endMs / 1000)}`;
  return {
    verdict: 'fail',
    message: `${client} stalled for ${seconds(length)} outside the measured windows, ${span}${becauseIn(record, startMs, endMs)}; the limit there is ${seconds(unnoticedSeconds)}`,
  };
}

function judgeWindow(window: Window, record: RunRecord, outside: readonly OutsideStall[]): Judgement[] {
  const { name, stalls, budget, without } = window;
  const allowedFor = ({ budget: own = budget }: Window['stalls'][number]): string =>
    `the budget of ${seconds(own.seconds)}`;
  const silent = record.clients
    .map((client) => client.name)
    .filter((client) => client !== without && !stalls.some((stall) => stall.client === client));
  const unmeasured = silent.map((client): Judgement => {
    return { verdict: 'unknown', message: `no write of ${client} was acknowledged in ${name}` };
  });
  if (stalls.length === 0 && silent.length === 0)
    return [{ verdict: 'unknown', message: `no stall was measured in ${name}` }];

  const excessOf = (stall: Window['stalls'][number]): number =>
    stall.seconds - (stall.budget ?? budget).seconds;
  // The client that is furthest over its budget speaks for all.
  const bad = stalls
    .toSorted((a, b) => excessOf(b) - excessOf(a))
    .flatMap((stall): Judgement[] => {
      const over = excessOf(stall);
      if (over <= 0 && !stall.open) return [];
      const whole = outside.find((each) => each.window === name && each.client === stall.client);
      const later =
        whole === undefined || whole.open ? '' : `; it wrote again after ${seconds(whole.seconds)}`;
      const what = stall.open
        ? `was still blocked at the end of ${name}, after ${seconds(stall.seconds)}`
        : `stalled for ${seconds(stall.seconds)} in ${name}`;
      const excess = `${over > 0 ? `${seconds(over)} over` : 'within'} ${allowedFor(stall)}`;
      const because = becauseIn(record, stall.startMs, stall.endMs);
      return [{ verdict: 'fail', message: `${stall.client} ${what}, ${excess}${because}${later}` }];
    });
  if (bad.length > 0 || unmeasured.length > 0) return [...bad.slice(0, 1), ...unmeasured];
  const longest = stalls.reduce((a, b) => (b.seconds > a.seconds ? b : a));
  return [
    {
      verdict: 'pass',
      message: `the longest stall in ${name} was ${seconds(longest.seconds)} (${longest.client}), within ${allowedFor(longest)}`,
    },
  ];
}

function seconds(value: number): string {
  return `${value.toFixed(Math.abs(value) < 0.1 ? 3 : 1)} s`;
}
