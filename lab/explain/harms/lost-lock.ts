import { inSeconds } from '../../results/figures.ts';
import { movesOf, splitsOf } from '../../results/cluster/overlaps.ts';
import type { RunRecord } from '../../results/record.ts';
import { after, before } from '../evidence/events.ts';
import { firstCause, type HarmCause } from './harm.ts';

export type LockCause = HarmCause<'both-active' | 'grace-missed' | 'not-reclaimed'>;

interface LostLock {
  record: RunRecord;
  holder: string;
  lostMs: number;
}

/** Returns why a file lock was lost; undefined if it was not, or if that is not known. */
export function lockCauseOf(record: RunRecord): LockCause | undefined {
  const { outcome, holder, lostMs } = record.locks ?? {};
  if (outcome !== 'lost' || typeof holder !== 'string' || typeof lostMs !== 'number') return undefined;
  return firstCause([grantedByOtherServer, graceMissed, notReclaimed], { record, holder, lostMs });
}

function grantedByOtherServer({ record, lostMs }: LostLock): LockCause | undefined {
  const isDuringSplit = splitsOf(record).some(({ fromMs, toMs }) => fromMs <= lostMs && lostMs <= toMs);
  return isDuringSplit ? { id: 'both-active', because: 'both servers were active' } : undefined;
}

/** A grace period that expires is this long at least. A shorter one has been skipped, or has ended early. */
const shortestGraceMs = 9000;

/** A client can only reclaim a lock of NFSv4 during the grace period (RFC 8881, 8.4.2). */
function graceMissed({ record, holder, lostMs }: LostLock): LockCause | undefined {
  const end = before(record, lostMs, { kind: 'grace-ended' });
  const begun = end && before(record, end.atMs, { kind: 'grace-begun', node: end.node });
  if (!(Number(record.settings['nfs.version']) >= 4) || end === undefined || begun === undefined)
    return undefined;
  const returnedMs =
    after(record, begun.atMs, { kind: 'connection-accepted', subject: holder })?.atMs ?? Infinity;
  if (returnedMs < end.atMs || end.atMs - begun.atMs < shortestGraceMs) return undefined;
  const because = `${holder} did not reach ${end.node} during its grace period of ${inSeconds(end.atMs - begun.atMs)}`;
  return { id: 'grace-missed', because, server: end.node };
}

/**
 * The service has moved, and its new server does not know the lock. Why it does not is a matter for the
 * audit.
 */
function notReclaimed({ record, holder, lostMs }: LostLock): LockCause | undefined {
  const move = movesOf(record.tenures.filter(({ of }) => of === 'address')).findLast(
    ({ to }) => to.fromMs < lostMs,
  );
  if (move === undefined || record.faults.some(({ node }) => node === holder)) return undefined;
  const refusal = after(record, move.to.fromMs, { kind: 'lock-not-reclaimed', node: holder });
  return {
    id: 'not-reclaimed',
    because: `${holder} did not get it back from ${move.to.node}`,
    server: move.to.node,
    reason: refusal?.text,
  };
}
