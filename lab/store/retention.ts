import type { RunSummary } from '../results/run-summary.ts';
import type { Retention } from '../results/store.ts';

const dayMs = 86_400_000;

export interface Protection {
  /** Runs that nights are compared with. */
  accepted: ReadonlySet<string>;
  nightOf: ReadonlyMap<string, string>;
}

type Chosen = Record<'remove' | 'protected', { run: string; why: string }[]>;

/**
 * Chooses the runs to delete: those that meet all conditions, except accepted runs and runs of the newest
 * nights. To survive clock changes, a run is never considered older than the runs added before it, and start
 * times in the future are ignored.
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
  const nightsNewestFirst = new Set(runs.toReversed().flatMap(({ id }) => nightOf.get(id) ?? []));
  const recent = new Set([...nightsNewestFirst].slice(0, keepNights));
  let newestMs = -Infinity;
  for (const [i, { id, startedAt }] of runs.entries()) {
    const startedMs = Date.parse(startedAt);
    if (startedMs <= now.getTime()) newestMs = Math.max(newestMs, startedMs);
    const ageDays = (now.getTime() - newestMs) / dayMs;
    const newer = runs.length - 1 - i;
    const reasons: string[] = [];
    if (olderThanDays !== undefined) {
      if (!Number.isFinite(ageDays) || ageDays <= olderThanDays) continue;
      reasons.push(`${Math.floor(ageDays)} days old`);
    }
    if (keep !== undefined) {
      if (newer < keep) continue;
      reasons.push(`${newer} newer ${newer === 1 ? 'run' : 'runs'}`);
    }
    const night = nightOf.get(id);
    if (accepted.has(id)) chosen.protected.push({ run: id, why: 'accepted (see: lab baseline show)' });
    else if (night !== undefined && recent.has(night))
      chosen.protected.push({ run: id, why: `of ${night}, one of the ${keepNights} newest nights` });
    else chosen.remove.push({ run: id, why: reasons.join(', ') });
  }
  return chosen;
}
