import { independentReads, replicaWithLostWrites } from '../../results/clients/missing-writes.ts';
import { splitsOf } from '../../results/cluster/overlaps.ts';
import { hasLoss, type RunRecord } from '../../results/record.ts';
import { isBehind, isConnected } from '../../results/state/cluster-state.ts';
import { periodsOf, promotesOldData, type StateChange } from '../history/history.ts';
import { runOf } from '../evidence/run.ts';
import { settingOf } from '../evidence/settings.ts';
import { firstCause, type HarmCause } from './harm.ts';
import { isCrash } from '../../results/events/fault-effects.ts';
import { cachedMs } from '../../software/linux/timers.ts';

export interface LossCause extends HarmCause<
  'both-active' | 'stale-takeover' | 'booted-alone' | 'async-export' | 'async-replication' | 'async-commit'
> {
  /** The promotion of the server that had old data. */
  promotion?: StateChange;
}

/** Returns why acknowledged writes were lost; undefined if none were, or if that is not known. */
export function lossCauseOf(record: RunRecord): LossCause | undefined {
  if (!hasLoss(record.clients)) return undefined;
  return firstCause<RunRecord, LossCause['id']>(
    [writtenToBoth, takenOverWithOldData, bothActive, acknowledgedEarly],
    record,
  );
}

/** Returns when the missing writes were acknowledged. */
function lostTimesOf({ clients }: RunRecord): number[] {
  return clients.flatMap((client) =>
    independentReads(client)
      .flatMap(({ missing, examples }) => missing ?? examples.map((n) => [n, n] as const))
      .flatMap(([first, last]) => client.samples.endMs.slice(first, last + 1)),
  );
}

/**
 * Returns true if a missing write was acknowledged in this period, or while the replicas were out of sync
 * before or after it.
 */
function isLostAround(record: RunRecord, fromMs: number, toMs: number): boolean {
  const periods = periodsOf(runOf(record).history, 0, Infinity);
  const inSync = periods.filter(({ state }) => !Object.values(state.servers).some((each) => isBehind(each)));
  const divergedMs = Math.min(fromMs, inSync.findLast((each) => each.fromMs < fromMs)?.toMs ?? 0);
  const resyncedMs = Math.max(toMs, inSync.find((each) => each.toMs > toMs)?.fromMs ?? Infinity);
  return lostTimesOf(record).some((ms) => ms >= divergedMs && ms <= resyncedMs);
}

/** The writes went missing around a split brain. Only one side's data can be kept after it. */
function bothActive(record: RunRecord): LossCause | undefined {
  const isToBlame = splitsOf(record).some(({ fromMs, toMs }) => isLostAround(record, fromMs, toMs));
  return isToBlame ? { id: 'both-active', because: 'both servers were active' } : undefined;
}

/** A split brain in which clients wrote comes before any takeover with old data that follows from it. */
function writtenToBoth(record: RunRecord): LossCause | undefined {
  const hasWrites = splitsOf(record).some(({ fromMs, toMs }) =>
    record.clients.some(({ samples }) =>
      samples.endMs.some((ms, n) => ms > fromMs && ms < toMs && samples.error[n] === null),
    ),
  );
  return hasWrites ? bothActive(record) : undefined;
}

function takenOverWithOldData(record: RunRecord): LossCause | undefined {
  const { history } = runOf(record);
  const holder = replicaWithLostWrites(record.clients);
  const promotions = history.filter(
    (change) =>
      promotesOldData(change) &&
      change.event.node !== holder &&
      isLostAround(record, change.event.atMs, change.event.atMs),
  );
  const [promotion] = promotions;
  if (promotion === undefined) return undefined;
  const { node: server = '' } = promotion.event;
  const earlier = history
    .slice(0, history.indexOf(promotion))
    .flatMap(({ state }) => state.servers[server] ?? []);
  const lastBoot = earlier.findLastIndex(({ power }) => power === 'booting');
  const lastContact = earlier.findLastIndex(isConnected);
  const because = `${[...new Set(promotions.map(({ event }) => event.node))].join(' and then ')} took over with old data`;
  return { id: lastBoot > lastContact ? 'booted-alone' : 'stale-takeover', because, server, promotion };
}

/** The options with which a database acknowledges a commit before it is on the disk. */
const earlyCommit = /(?:fsync|synchronous.commit|flush.log.at.trx.commit)=(?:off|no|false|[02])\b/;

/**
 * A setting lets a server acknowledge writes that only it has, and writes from just before its crash are
 * missing.
 */
function acknowledgedEarly(record: RunRecord): LossCause | undefined {
  const { faults, settings, twin, locks } = record;
  const lostMs = lostTimesOf(record);
  const isJustBefore = ({ effects, injectedMs }: (typeof faults)[number]): boolean =>
    isCrash(effects) &&
    injectedMs !== null &&
    lostMs.some((ms) => ms > injectedMs - cachedMs && ms < injectedMs + 1000);
  if (!faults.some(isJustBefore)) return undefined;
  // An async export alone would lose the writes, whatever DRBD does.
  if (twin?.findings?.some(({ id }) => id === 'async-export') === true && typeof locks?.holder === 'string')
    return { id: 'async-export', because: 'the export acknowledges writes before they are on the disk' };
  const [option] = Object.entries(settings).find((each) => earlyCommit.test(each.join('='))) ?? [];
  if (option !== undefined)
    return {
      id: 'async-commit',
      because: `the database acknowledges commits before they are on the disk, with ${settingOf(record, [option])}`,
    };
  if (settings['drbd.protocol'] !== 'A') return undefined;
  return {
    id: 'async-replication',
    because: `DRBD acknowledges writes before its peer has them, with ${settingOf(record, ['drbd.protocol'])}`,
  };
}
