import { combineJudgements, type Check, type Judgement } from '../check.ts';
import { gapsOf } from '../results/clients/stalls-outside-windows.ts';
import { inSeconds } from '../results/figures.ts';
import type { ClientResult } from '../results/record.ts';

/** A writer that could not run for longer than this has measured its own machine. */
const standstillLimitMs = 1000;

/**
 * Checks that lab has the results of every client of a real cluster, and that their stalls are the cluster's.
 */
export const clientsFollowed: Check = {
  name: 'clients-followed',
  judge({ measurement, clients }) {
    const lost = (measurement?.targets ?? []).flatMap(({ client, whyLost }) =>
      whyLost === undefined ? [] : `the report lacks ${client}, because ${whyLost}`,
    );
    const problems = [...lost, ...clients.flatMap(standstillsOf)];
    if (problems.length === 0) return { verdict: 'pass', message: 'lab has every result of every client' };
    return combineJudgements(problems.map((message): Judgement => ({ verdict: 'unknown', message })));
  },
};

/**
 * A write starts when it is due, or when the one before it has ended. Any later start is the client's own
 * delay.
 */
function standstillsOf(client: ClientResult): string[] {
  const { dueMs, startMs, endMs } = client.samples;
  const stalls = gapsOf(client, 0);
  const delays = startMs.flatMap((atMs, n) => {
    const delayMs = atMs - Math.max(dueMs[n] ?? atMs, endMs[n - 1] ?? 0);
    const isInStall =
      delayMs > standstillLimitMs && stalls.some((each) => each.startMs <= atMs && atMs <= each.endMs);
    return isInStall
      ? `${client.name} itself stood still for ${inSeconds(delayMs)}, ending at ${inSeconds(atMs)}`
      : [];
  });
  return delays.slice(0, 1);
}
