import type { Attempt, Night } from '../../results/night.ts';
import type { RunSummary } from '../../results/run-summary.ts';

/**
 * Decides whether a run counts. A run does not count if something other than the cluster failed, or if the host was too busy to measure. A
 * busy host does not excuse a failed check: a lost write is lost, however busy the host was.
 */
export function outcomeOf(
  run: Pick<RunSummary, 'verdict' | 'broken'> & { failed: readonly { name: string }[] },
): Attempt['outcome'] {
  if (run.broken !== null) return 'infrastructure';
  const unsound = run.failed.some(({ name }) => name === 'measurement-sound');
  return run.verdict === 'unknown' && unsound ? 'infrastructure' : 'measured';
}

/** A run is repeated once after an infrastructure failure. */
export const mostAttempts = 2;

/** Returns the number of the next attempt at a repeat; null if the repeat was measured or has no attempts left. */
export function nextAttempt(
  { attempts }: Pick<Night, 'attempts'>,
  cell: string,
  repeat: number,
): number | null {
  const before = attempts.filter((each) => each.cell === cell && each.repeat === repeat);
  if (before.some(({ outcome }) => outcome === 'measured') || before.length >= mostAttempts) return null;
  return before.length + 1;
}

export interface FoundRun {
  run: Pick<RunSummary, 'id' | 'verdict' | 'broken' | 'failed'>;
  /** Keys of the cells that it may belong to. */
  cells: readonly string[];
  /** Number of the repeat; null if the run failed too early to record it. */
  repeat: number | null;
}

/**
 * Adds runs that were saved just before the night was killed, and are not in night.json.
 * @param found those runs, in the order in which they were stored
 */
export function withFoundRuns(night: Night, found: readonly FoundRun[]): Night {
  const attempts = [...night.attempts];
  for (const { run, cells, repeat } of found) {
    if (attempts.some((each) => each.run === run.id)) continue;
    const place = cells
      .flatMap((key) => {
        const repeats = night.cells.find((cell) => cell.key === key)?.repeats ?? 0;
        return Array.from({ length: repeats }, (_, k) => ({ cell: key, repeat: k + 1 }));
      })
      .filter((each) => repeat === null || each.repeat === repeat)
      .map((each) => ({ ...each, attempt: nextAttempt({ attempts }, each.cell, each.repeat) }))
      .find((each) => each.attempt !== null);
    if (place === undefined || place.attempt === null) continue;
    attempts.push({ ...place, attempt: place.attempt, run: run.id, outcome: outcomeOf(run) });
  }
  return { ...night, attempts };
}
