import type { RunSummary } from '../results/run-summary.ts';
import type { Retention } from '../results/store.ts';
import { counted } from '../util/text/counted.ts';

const dayMs = 86_400_000;
/** lab did not exist before, so an earlier date comes from a clock that was not set. */
const earliestMs = Date.UTC(2020, 0);

export interface Protection {
  /** Runs that nights are compared with. */
  accepted: ReadonlySet<string>;
  nightOf: ReadonlyMap<string, string>;
}

type Chosen = Record<'remove' | 'protected', { run: string; why: string }[]>;

/**
 * Chooses the runs to delete: those that meet all conditions, except accepted runs and runs of the newest
 * nights. The newest runs are those that started last, because older ones can be merged in at any time. A run with
 * an impossible date is neither counted nor deleted. In case a clock was set back, a run's age is never more than
 * that of the runs added before it.
 * @param runs in the order in which they were added
 */
export function chooseRuns(
  runs: readonly RunSummary[],
  { accepted, nightOf }: Protection,
  { olderThanDays, keep, keepNights }: Retention,
  now: Date,
): Chosen {
  const chosen: Chosen = { remove: [], protected: [] };
  if (olderThanDays === undefined && keep === undefined) return chosen;
  const startMs = ({ startedAt }: RunSummary): number => Date.parse(startedAt);
  const dated = runs.filter((run) => startMs(run) >= earliestMs && startMs(run) <= now.getTime());
  const newestFirst = dated.toSorted((a, b) => startMs(a) - startMs(b)).reverse();
  const newerRuns = new Map(newestFirst.map(({ id }, n) => [id, n]));
  const nightsNewestFirst = new Set(newestFirst.flatMap(({ id }) => nightOf.get(id) ?? []));
  const recent = new Set([...nightsNewestFirst].slice(0, keepNights));
  let newestMs = -Infinity;
  for (const run of runs) {
    const { id } = run;
    const newer = newerRuns.get(id);
    if (newer === undefined) {
      chosen.protected.push({ run: id, why: `its age is unknown, because it is dated ${run.startedAt}` });
      continue;
    }
    newestMs = Math.max(newestMs, startMs(run));
    const ageDays = (now.getTime() - newestMs) / dayMs;
    const reasons: string[] = [];
    if (olderThanDays !== undefined) {
      if (ageDays <= olderThanDays) continue;
      reasons.push(`${Math.floor(ageDays)} days old`);
    }
    if (keep !== undefined) {
      if (newer < keep) continue;
      reasons.push(counted(newer, 'newer run'));
    }
    const night = nightOf.get(id);
    if (accepted.has(id)) chosen.protected.push({ run: id, why: 'accepted (see: lab baseline show)' });
    else if (night !== undefined && recent.has(night))
      chosen.protected.push({ run: id, why: `of ${night}, one of the ${keepNights} newest nights` });
    else chosen.remove.push({ run: id, why: reasons.join(', ') });
  }
  return chosen;
}
