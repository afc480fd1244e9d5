// Lists show the verdicts that `lab report` gives, also for the runs of an earlier release.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { RunSummary } from '../../results/run-summary.ts';
import { summaryOf } from '../../results/summarise.ts';
import { addRejudged, readRejudged } from '../../store/rejudged-file.ts';
import { LabError, ignoring } from '../../util/errors.ts';
import { checksId } from './checks-id.ts';

/** `hasOlderChecks` marks a run that has not been judged again, and still has its recorded verdict. */
export type ListedRun = RunSummary & { hasOlderChecks?: true };

export const verdictText = ({ verdict, hasOlderChecks }: ListedRun): string =>
  hasOlderChecks ? `was ${verdict}` : verdict;

/** One command judges this many runs, and then more until the time is up. The next one continues. */
const effort = { runs: 20, ms: 1500 };

/**
 * Returns runs as the current checks judge them. Each is judged once, the newest first.
 * @param all all runs of the folder
 */
export async function withCurrentVerdicts(
  folder: string,
  all: readonly RunSummary[],
  { wanted = all, isUnlimited = false }: { wanted?: readonly RunSummary[]; isUnlimited?: boolean } = {},
): Promise<ListedRun[]> {
  if (wanted.length === 0) return [];
  const known = await readRejudged(folder, checksId(), new Set(all.map(({ id }) => id)));
  const waiting = wanted.filter(({ id }) => !known.has(id)).toReversed();
  const endMs = performance.now() + effort.ms;
  for (const [n, run] of waiting.entries()) {
    if (!isUnlimited && n >= effort.runs && performance.now() > endMs) break;
    const summary = await judgeAgain(folder, run).catch(ignoring(LabError));
    if (summary !== null) known.set(run.id, summary);
  }
  return wanted.map((run) => {
    const summary = known.get(run.id);
    return summary === undefined ? { ...run, hasOlderChecks: true } : { ...summary, night: run.night };
  });
}

async function judgeAgain(folder: string, { id, verdict }: RunSummary): Promise<RunSummary> {
  const { judgedAgain, readRun } = await import('./records.ts');
  const { record, directory } = await readRun(folder, folder, id);
  const judged = judgedAgain(record);
  // The front page links to the page of the run.
  if (judged.verdict !== verdict && existsSync(join(directory, 'report.html')))
    await (await import('./print-run.ts')).writePage(judged, directory, folder).catch(() => undefined);
  const summary = summaryOf(judged, null);
  await addRejudged(folder, checksId(), summary);
  return summary;
}
