import type { Cause } from '../../explain/divide-stall.ts';
import { runOf } from '../../explain/evidence/run.ts';
import { lossCauseOf } from '../../explain/harms/lost-writes.ts';
import { outageIn } from '../../explain/outages.ts';
import type { CauseId as StallCauseId } from '../../explain/rules.ts';
import { causeIds, type CauseId } from '../../results/hunts/hunt-ids.ts';
import type { Violation } from '../../results/hunts/hunt.ts';
import type { RunRecord } from '../../results/record.ts';
import { isRedundant } from '../../results/state/cluster-state.ts';

/**
 * Returns the id under which a hunt merges findings with the same cause; undefined if it has none for this
 * run's cause.
 */
export function causeIdOf(kind: Violation['kind'], record: RunRecord, repairMs: number): CauseId | undefined {
  if (kind === 'two-active') return 'both-active';
  if (kind === 'lost-writes') return causeIds.find((id) => id === lossCauseOf(record)?.id);
  if (kind === 'no-service') return causeOfOutage(record, repairMs);
  return kind === 'needs-operator' ? causeOfLastingDefect(record) : undefined;
}

const idsOfStallCauses: Partial<Record<StallCauseId, CauseId>> = {
  'failed-fencing': 'fencing-failed',
  'failed-action': 'resource-failed',
  'failed-monitor': 'resource-failed',
  'ban-after-failure': 'resource-failed',
  'no-quorum': 'no-quorum',
};

/** Takes the first cause of the outage that lasted until the repair, or else what stopped the service. */
function causeOfOutage(record: RunRecord, repairMs: number): CauseId | undefined {
  const { parts = [], origin } = outageIn(record, repairMs - 1, repairMs)?.divided ?? {};
  const causes = [...parts.map(({ claim, fromMs }) => (fromMs < repairMs ? claim : undefined)), origin];
  return causes
    .map((cause) => cause && (provesFailure(cause, record) ? 'resource-failed' : idsOfStallCauses[cause.id]))
    .find((id) => id !== undefined);
}

/** A proof of the scheduler stands for the failure that it names. */
function provesFailure({ id, fromMs, toMs }: Cause, { inspections }: RunRecord): boolean {
  const during = inspections?.outages.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs) ?? [];
  const suspects = during.flatMap(({ proofs }) => proofs.flatMap(({ without }) => without));
  return id === 'scheduler-proof' && suspects.some(({ kind }) => kind === 'failure');
}

/** The labels or kinds of the events that leave a cluster in need of an operator. */
const loggedCauses = [
  ['split-brain', 'split-brain'],
  ['heard-of-own-fencing', 'back-too-soon'],
  ['handler-hung', 'handler-hung'],
  ['takeover-failed', 'takeover-given-up'],
] as const;

/**
 * The cluster serves its clients, but is not healthy. This is no cause of a stall, so it is read from the
 * final state.
 */
function causeOfLastingDefect(record: RunRecord): CauseId | undefined {
  const { history } = runOf(record);
  // The cluster has recovered from whatever happened before it last lost its redundancy.
  const degradedMs =
    history.findLast(({ before, state }) => isRedundant(before) && !isRedundant(state))?.event.atMs ?? 0;
  const labels = record.events
    .filter(({ atMs }) => atMs >= degradedMs)
    .map(({ shows, kind }) => shows ?? kind);
  const logged = loggedCauses.find(([label]) => labels.includes(label));
  if (logged !== undefined) return logged[1];
  const servers = Object.values(history.at(-1)?.state.servers ?? {});
  if (servers.some(({ fencing, fenceFailures }) => fencing !== null && fenceFailures > 0))
    return 'fencing-failed';
  if (servers.some(({ failed }) => failed)) return 'resource-failed';
  return servers.some(({ lostQuorum }) => lostQuorum) ? 'no-quorum' : undefined;
}
