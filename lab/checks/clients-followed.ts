import { combineJudgements, type Check, type Judgement } from '../check.ts';
import { pausedMsIn, pausesOf } from '../results/clients/pauses.ts';
import { gapsOf } from '../results/clients/stalls-outside-windows.ts';
import { inSeconds } from '../results/figures.ts';
import type { ClientResult, RunRecord } from '../results/record.ts';

/** A writer that could not run for longer than this has measured its own machine. */
const standstillLimitMs = 1000;

/**
 * Checks that lab has the results of every client of a real cluster, and that their stalls are the cluster's.
 */
export const clientsFollowed: Check = {
  name: 'clients-followed',
  judge(record) {
    const { measurement, clients } = record;
    const lost = (measurement?.targets ?? []).flatMap(({ client, whyLost }) =>
      whyLost === undefined ? [] : `the report lacks ${client}, because ${whyLost}`,
    );
    const problems = [...lost, ...clients.flatMap((client) => standstillsOf(client, record))];
    if (problems.length === 0) return { verdict: 'pass', message: 'lab has every result of every client' };
    return combineJudgements(problems.map((message): Judgement => ({ verdict: 'unknown', message })));
  },
};

function standstillsOf(client: ClientResult, record: RunRecord): string[] {
  const stalls = gapsOf(client, 0);
  return pausesOf(client, record)
    .filter((pause) => stalls.some((stall) => pausedMsIn(stall, [pause]) > standstillLimitMs))
    .slice(0, 1)
    .map(
      ({ startMs, endMs }) =>
        `${client.name} itself stood still for ${inSeconds(endMs - startMs)}, ending at ${inSeconds(endMs)}`,
    );
}
