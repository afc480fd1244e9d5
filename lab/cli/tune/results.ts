// Saves, reads and prints the result of a tuning.
import { basename, dirname, join, resolve } from 'node:path';
import { renderCandidate } from '../../../reports/tuning/candidate.ts';
import { renderTuning, renderTuningHtml } from '../../../reports/tuning/document.ts';
import { costText } from '../../../reports/tuning/plan.ts';
import { runnablePlan, type Tuning, type TuningCandidate } from '../../results/tuning.ts';
import { UsageError } from '../../util/errors.ts';
import { readJson } from '../../util/input/strict-schema.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { replaceFile } from '../../util/files/files.ts';
import { layoutOf, print, printColoured, printJson } from '../output.ts';
import { displayPath } from '../results/print-run.ts';
import { StoredTuning } from '../../store/migrations/older-tuning.ts';
import { scriptsOf, type CostOf } from '../../own-cluster/change-plan/scripts.ts';
import { withHomeLink } from '../../store/home-link.ts';

const tuningFile = 'tuning.json';
const patchFile = 'tune.patch';

export async function saveTuning(tuning: Tuning, folder: string): Promise<void> {
  const diff = tuning.instructions?.diff ?? '';
  if (diff !== '') await replaceFile(join(folder, patchFile), diff);
  const plan = runnablePlan(tuning);
  const { costs, undoCosts } = tuning.rehearsal ?? {};
  const costOf: CostOf = (script, stage) => costText(script === 'apply.sh' ? costs : undoCosts, stage);
  for (const [name, text] of plan === undefined ? [] : Object.entries(scriptsOf(plan, costOf)))
    await replaceFile(join(folder, name), text);
  await replaceFile(join(folder, tuningFile), `${JSON.stringify(tuning, null, 2)}\n`);
}

/**
 * @param asked a folder, which may be in the results folder, or its tuning.json
 * @returns undefined if that is not a tuning
 * @throws UsageError if the tuning has not ended, or its file is damaged
 */
export async function readTuning(
  cwd: string,
  results: string,
  asked: string,
): Promise<{ tuning: Tuning; folder: string } | undefined> {
  const name = basename(asked) === tuningFile ? dirname(asked) : asked;
  const folders = [resolve(results, name), resolve(cwd, name)];
  for (const folder of folders) {
    const tuning = await readJson(join(folder, tuningFile), StoredTuning);
    if (tuning !== undefined) return { tuning, folder };
  }
  if (!/^tune-\d/.test(basename(name))) return undefined;
  throw new UsageError(
    `${asked} has no valid ${tuningFile}`,
    'if the tuning was interrupted, the same lab tune command continues it',
  );
}

/** Writes the page of a tuning, and prints its report. */
export async function reportTuning(
  context: CliContext,
  options: GlobalOptions & { out: string },
  tuning: Tuning,
  folder: string,
): Promise<void> {
  const { diff = '' } = tuning.instructions ?? {};
  const [apply, undo] = ['apply.sh', 'undo.sh'].map((name) =>
    runnablePlan(tuning) === undefined ? null : join(folder, name),
  );
  const patch = diff === '' ? null : join(folder, patchFile);
  const page = join(folder, 'report.html');
  await replaceFile(page, withHomeLink(renderTuningHtml(tuning), folder, resolve(context.cwd, options.out)));
  if (options.json === true) {
    printJson(context, { ...tuning, files: { patch, page, apply, undo } });
    return;
  }
  printColoured(context, `${renderTuning(tuning, layoutOf(context, options))}\n`);
  if (patch !== null) print(context, `Patch:  ${displayPath(context, patch)}   (git apply, or patch -p1)`);
  if (typeof apply === 'string')
    print(context, `Plan:   ${displayPath(context, apply)}   (with undo.sh; read the report first)`);
  print(context, `Report: ${displayPath(context, page)}`);
}

export function printCandidate(
  context: CliContext,
  options: GlobalOptions,
  candidate: TuningCandidate,
): void {
  if (options.json === true) printJson(context, candidate);
  else printColoured(context, renderCandidate(candidate, layoutOf(context, options)));
}
