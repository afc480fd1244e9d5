// The audit's findings about the part that has failed, which the run has not confirmed. They are suspects, not causes.
import { chainOf, wordsOf } from '../explain/before-that.ts';
import { lockCauseOf } from '../explain/harms/lost-lock.ts';
import { lossCauseOf } from '../explain/harms/lost-writes.ts';
import { mainOutage } from '../explain/main-outage.ts';
import type { FindingId } from '../own-cluster/audit/catalogue.ts';
import { hasLoss, type RunRecord } from '../results/record.ts';
import { commandToTry } from './command-to-try.ts';
import { confirmedFindings, type ConfirmedFinding } from './confirmed-findings.ts';

export type SuspectedFinding = Omit<ConfirmedFinding, 'harm'>;

const maxSuspects = 2;

/** Returns no suspect if the run has passed, or has confirmed a finding. */
export function suspectedFindings(record: RunRecord): SuspectedFinding[] {
  const findings = record.twin?.findings ?? [];
  if (record.verdict === 'pass' || findings.length === 0 || confirmedFindings(record).length > 0) return [];
  const ids: readonly string[] = findingsAboutHarm(record);
  const failed = failedResources(record);
  const suspects = findings
    .filter(({ id, about = [] }) => ids.includes(id) || about.some((name) => failed.has(name.toLowerCase())))
    .slice(0, maxSuspects);
  const settings = suspects.flatMap(({ set = [] }) => set);
  const tryIt = settings.length === 0 ? undefined : commandToTry(record, settings);
  return suspects.map(({ id, file, line, message, remedy, set }) => ({
    id,
    place: `${file}:${line}`,
    advice: {
      change: remedy,
      reason: message,
      set,
      tryIt,
    },
  }));
}

/** Returns the findings that can lead to a harm whose cause is not known. */
function findingsAboutHarm(record: RunRecord): FindingId[] {
  const ids: FindingId[] = [];
  if (record.locks?.outcome === 'lost' && lockCauseOf(record) === undefined)
    ids.push('server-scope', 'state-stays-behind');
  if (hasLoss(record.clients) && lossCauseOf(record) === undefined)
    ids.push('async-export', 'async-replication', 'no-flushes', 'not-replicated', 'discards-writes');
  return ids;
}

function failedResources(record: RunRecord): Set<string> {
  const main = mainOutage(record);
  const causes = main?.isClean === false ? main.causes : [];
  const departures = chainOf(record).filter(({ of }) => of === 'resource');
  return wordsOf([...causes.map(({ resource }) => resource), ...departures.map(({ name }) => name)]);
}
