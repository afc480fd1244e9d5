import { existsSync } from 'node:fs';
import { join, sep } from 'node:path';
import type { CellJudgement } from '../../../results/nights/judgement.ts';
import type { RunRecord } from '../../../results/record.ts';
import { emptyBaseline, readBaseline } from '../../../store/baseline-file.ts';
import type { Store, UnreadableRun } from '../../../results/store.ts';
import { versionsOfRun } from '../../../results/summarise.ts';
import { readJudgement } from '../../../store/judgement-file.ts';
import { readNights } from '../../../store/night-files.ts';
import type { Baseline } from '../../../results/nights/baseline.ts';
import { reasonOf } from '../../../util/input/strict-schema.ts';
import { inOrderOfHistory, type Night } from '../../../results/nights/night.ts';
import type { RunSummary } from '../../../results/run-summary.ts';

/** Everything that is read from a results folder to judge a night. */
export interface NightSources {
  /** Oldest first. */
  runs: readonly RunSummary[];
  nights: readonly Night[];
  baseline: Baseline;
  /** Broken records and nights. */
  unreadable: readonly UnreadableRun[];
  /** Verdicts of earlier nights, by night and cell. */
  earlierVerdicts: ReadonlyMap<string, ReadonlyMap<string, CellJudgement['verdict']>>;
  runsWithReport: ReadonlySet<string>;
}

/**
 * Returns the nights of a results folder, oldest first.
 * @param note called with a message for each night that cannot be read
 */
export async function nightsInOrder(
  folder: string,
  runs: readonly RunSummary[],
  note: (text: string) => void,
): Promise<Night[]> {
  const { nights, unreadable } = await readNights(folder);
  for (const { night, problem } of unreadable) note(`note: ${night} is skipped: ${problem}`);
  return inOrderOfHistory(nights, runs);
}

interface ReadSources {
  sources: NightSources;
  /** Warnings if the index of the results folder could not be updated. */
  notes: readonly string[];
  /** Why baseline.json cannot be read; null if it can. */
  baselineProblem: string | null;
}

export async function readSources(store: Store): Promise<ReadSources> {
  const { folder } = store;
  const { runs, unreadable, notes } = await store.read();
  const { nights, unreadable: brokenNights } = await readNights(folder);
  const { baseline, problem } = await readBaseline(folder).then(
    (read) => ({ baseline: read, problem: null }),
    (error: unknown) => ({ baseline: emptyBaseline, problem: reasonOf(error) }),
  );
  const judged = new Map<string, Map<string, CellJudgement['verdict']>>();
  for (const { id } of nights) {
    const kept = await readJudgement(folder, id);
    if (kept !== undefined) judged.set(id, new Map(kept.cells.map(({ cell, verdict }) => [cell, verdict])));
  }
  // Strip the results folder from the messages, because reports must not contain paths of the host.
  const problems = [
    ...unreadable,
    ...brokenNights.map(({ night, problem: why }) => ({ run: `nights/${night}`, problem: why })),
    ...(problem === null ? [] : [{ run: 'baseline.json', problem }]),
  ].map((each) => ({ run: each.run, problem: each.problem.replaceAll(folder + sep, '') }));
  const hasReport = (id: string): boolean => existsSync(join(folder, id, 'report.html'));
  const runsWithReport = new Set(runs.map(({ id }) => id).filter(hasReport));
  const sources = { runs, nights, baseline, unreadable: problems, earlierVerdicts: judged, runsWithReport };
  return { sources, notes, baselineProblem: problem };
}

/**
 * Returns the software versions that each run used, by run id. A run whose record cannot be read is left out.
 */
export async function versionsOf(
  store: Store,
  runs: Iterable<string>,
): Promise<Map<string, RunRecord['versions']>> {
  const versions = new Map<string, RunRecord['versions']>();
  for (const run of runs) {
    const record = await store.readRecord(run).catch(() => undefined);
    if (record !== undefined) versions.set(run, versionsOfRun(record));
  }
  return versions;
}
