import type { Attempt, Night } from '../../results/nights/night.ts';
import type { RunSummary } from '../../results/run-summary.ts';

/**
 * Returns `infrastructure` if the test setup failed or the host was too busy to measure, otherwise
 * `measured`. A run with the verdict `fail` counts as measured even on a busy host, because host load does
 * not excuse a lost write.
 */
export function outcomeOf(
  run: Pick<RunSummary, 'verdict' | 'broken'> & { failed: readonly { name: string }[] },
): Attempt['outcome'] {
  if (run.broken !== null) return 'infrastructure';
  const unsound = run.failed.some(({ name }) => name === 'measurement-sound');
  return run.verdict === 'unknown' && unsound ? 'infrastructure' : 'measured';
}

/** A run is repeated once after an infrastructure failure. */
export const maxAttempts = 2;

/**
 * Returns the number of the next attempt at a repeat; null if the repeat was measured or has no attempts
 * left.
 */
export function nextAttempt(
  { attempts }: Pick<Night, 'attempts'>,
  cell: string,
  repeat: number,
): number | null {
  const before = attempts.filter((each) => each.cell === cell && each.repeat === repeat);
  if (before.some(({ outcome }) => outcome === 'measured') || before.length >= maxAttempts) return null;
  return before.length + 1;
}

export interface UnlistedRun {
  run: Pick<RunSummary, 'id' | 'verdict' | 'broken' | 'failed'>;
  /** Keys of the cells whose stack, scenario and settings match the run. */
  cells: readonly string[];
  /** Number of the repeat; null if the run failed too early to record it. */
  repeat: number | null;
}

/**
 * Adds runs that were saved just before the night was killed, and are not in night.json.
 * @param found those runs, in the order in which they were stored
 */
export function withUnlistedRuns(night: Night, found: readonly UnlistedRun[]): Night {
  const attempts = [...night.attempts];
  for (const { run, cells, repeat } of found) {
    if (attempts.some((each) => each.run === run.id)) continue;
    const slot = cells
      .flatMap((key) => {
        const repeats = night.cells.find((cell) => cell.key === key)?.repeats ?? 0;
        return Array.from({ length: repeats }, (_, k) => ({ cell: key, repeat: k + 1 }));
      })
      .filter((each) => repeat === null || each.repeat === repeat)
      .map((each) => ({ ...each, attempt: nextAttempt({ attempts }, each.cell, each.repeat) }))
      .find((each) => each.attempt !== null);
    if (slot === undefined || slot.attempt === null) continue;
    attempts.push({ ...slot, attempt: slot.attempt, run: run.id, outcome: outcomeOf(run) });
  }
  return { ...night, attempts };
}
