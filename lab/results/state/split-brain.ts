import { independentReads } from '../missing-writes.ts';
import { splitsOf } from '../overlaps.ts';
import type { RunRecord } from '../record.ts';
import { isBehind } from './cluster-state.ts';
import { historyOf, periodsOf } from './history.ts';

/** Returns true if a missing write was acknowledged during a split brain, or while the replicas were out of sync around it. */
export function isLostInSplitBrain(record: RunRecord): boolean {
  const periods = periodsOf(historyOf(record), 0, Infinity);
  const inSync = periods.filter(({ state }) => !Object.values(state.servers).some((each) => isBehind(each)));
  const missingAtMs = record.clients.flatMap((client) =>
    independentReads(client)
      .flatMap(({ missing, examples }) => missing ?? examples.map((n) => [n, n] as const))
      .flatMap(([first, last]) => client.samples.endMs.slice(first, last + 1)),
  );
  return splitsOf(record).some(({ fromMs, toMs }) => {
    const divergedMs = Math.min(fromMs, inSync.findLast((each) => each.fromMs < fromMs)?.toMs ?? 0);
    const resyncedMs = Math.max(toMs, inSync.find((each) => each.toMs > toMs)?.fromMs ?? Infinity);
    return missingAtMs.some((ms) => ms >= divergedMs && ms <= resyncedMs);
  });
}
