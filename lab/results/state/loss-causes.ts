import { independentReads } from '../missing-writes.ts';
import { splitsOf } from '../overlaps.ts';
import type { RunRecord } from '../record.ts';
import { isBehind } from './cluster-state.ts';
import { historyOf, periodsOf, promotesOldData, type StateChange } from './history.ts';

/** Returns true if a split brain can explain a missing write. */
export const isLostInSplitBrain = (record: RunRecord): boolean =>
  splitsOf(record).some(({ fromMs, toMs }) => isLostAround(record, fromMs, toMs));

/** Returns true if a server is promoted with old data, and this can explain a missing write. */
export const isLostInStaleTakeover = (record: RunRecord, change: StateChange): boolean =>
  promotesOldData(change) && isLostAround(record, change.event.atMs, change.event.atMs);

/** Returns true if a missing write was acknowledged in this period, or while the replicas were out of sync before or after it. */
function isLostAround(record: RunRecord, fromMs: number, toMs: number): boolean {
  const periods = periodsOf(historyOf(record), 0, Infinity);
  const inSync = periods.filter(({ state }) => !Object.values(state.servers).some((each) => isBehind(each)));
  const divergedMs = Math.min(fromMs, inSync.findLast((each) => each.fromMs < fromMs)?.toMs ?? 0);
  const resyncedMs = Math.max(toMs, inSync.find((each) => each.toMs > toMs)?.fromMs ?? Infinity);
  return record.clients.some((client) =>
    independentReads(client)
      .flatMap(({ missing, examples }) => missing ?? examples.map((n) => [n, n] as const))
      .flatMap(([first, last]) => client.samples.endMs.slice(first, last + 1))
      .some((ms) => ms >= divergedMs && ms <= resyncedMs),
  );
}
