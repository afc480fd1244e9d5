import { existsSync } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { exitCode, messageOf } from '../../util/errors.ts';
import { replaceOwnFile } from '../../util/files/files.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { RunRecord } from '../../results/record.ts';
import type { Script } from '../../results/cluster/twin-facts.ts';
import { renderExplanation } from '../../../reports/run/explain/text.ts';
import { renderHtml } from '../../../reports/run/html.ts';
import { renderRepeats } from '../../../reports/repeats/document.ts';
import { summariseRepeats } from '../../../reports/repeats/repeats.ts';
import { renderTerminal } from '../../../reports/run/terminal.ts';
import { latestLink } from '../../store/latest-link.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { defaultOut } from '../options.ts';
import { layoutOf, print, printColoured, printJson, printNote } from '../output.ts';
import type { FinishedRun } from '../../run/record/save-record.ts';
import { eachServerSection } from '../../../reports/runs/each-server.ts';
import { terminalText } from '../../../reports/document/terminal.ts';
import { summaryOf } from '../../results/summarise.ts';
import { indexFile } from '../../store/index-file.ts';
import { addRejudged } from '../../store/rejudged-file.ts';
import { checksId } from './checks-id.ts';
import { withHomeLink } from '../../store/home-link.ts';

type Judged = Pick<RunRecord, 'verdict'>;

/** Returns `fail` if any run has failed, else `unknown` if any is unknown or `missing`, else `pass`. */
export function overallVerdict(records: readonly Judged[], missing: number): RunRecord['verdict'] {
  if (records.some((record) => record.verdict === 'fail')) return 'fail';
  return missing === 0 && records.every(({ verdict }) => verdict === 'pass') ? 'pass' : 'unknown';
}

export function exitCodeOf(records: readonly Judged[], missing = 0): number {
  return exitCode[overallVerdict(records, missing)];
}

/**
 * Prints the report of a run, and writes it as HTML next to record.json. If the HTML report cannot be
 * written, only a note is printed, because the record is already saved.
 * @param options `isSingleRun` is true if no other run follows, so that the printed paths can use the
 *   `latest` link
 */
export async function reportRun(
  context: CliContext,
  options: GlobalOptions & { out: string; isSingleRun: boolean },
  record: RunRecord,
  directory: string,
  scripts?: Script[],
): Promise<void> {
  const page = await tryWritePage(context, record, directory, resolve(context.cwd, options.out));
  if (options.json === true) return;
  if (page === undefined) {
    const file = displayPath(context, join(directory, 'record.json'));
    print(context, `${record.scenario} on ${record.stack}: ${record.verdict}; record: ${file}`);
    return;
  }
  printRun(context, options, record, scripts);
  await printPaths(context, options, page);
}

/** Prints one table for the runs that broke each server in turn, and writes their pages. */
export async function reportEachServer(
  context: CliContext,
  options: GlobalOptions,
  runs: readonly FinishedRun[],
): Promise<void> {
  for (const { record, directory } of runs) await tryWritePage(context, record, directory);
  if (options.json === true) return;
  print(context, '');
  const table = eachServerSection(runs.map(({ record }) => record));
  printColoured(context, terminalText(table, layoutOf(context, options)));
}

/** Writes the HTML report of a run, and returns its path. If that fails, prints a note instead. */
export function tryWritePage(
  context: CliContext,
  record: RunRecord,
  directory: string,
  results?: string,
): Promise<string | undefined> {
  return writePage(record, directory, results).catch((error: unknown) => {
    printNote(context, `note: the report of ${record.id} could not be written: ${messageOf(error)}`);
    return undefined;
  });
}

export function printRun(
  context: CliContext,
  options: GlobalOptions,
  record: RunRecord,
  scripts?: Script[],
): void {
  const layout = layoutOf(context, options);
  printColoured(context, renderTerminal(record, layout, scripts));
  if (options.verbose === true && record.windows.length > 0) {
    print(context, '');
    const explanation = renderExplanation(record, { ...layout, evidence: true, withHead: false });
    printColoured(context, explanation);
  }
}

/** Prints where the HTML report of a run is, and the command that explains the run. */
export async function printPaths(
  context: CliContext,
  options: { out: string; isSingleRun: boolean },
  page: string,
): Promise<void> {
  const directory = dirname(page);
  const results = resolve(context.cwd, options.out);
  const isLatest = options.isSingleRun && (await pointsTo(join(results, latestLink), directory));
  const folder = displayPath(context, isLatest ? join(results, latestLink) : directory);
  const isDefault = isLatest && options.out === (context.env['LAB_OUT'] ?? defaultOut);
  const explainCommand = isDefault ? 'lab explain' : `lab explain ${shellQuote(folder)}`;
  print(context, `\nReport:  ${join(folder, basename(page))}\nDetails: ${explainCommand}`);
}

async function pointsTo(link: string, directory: string): Promise<boolean> {
  const [one, other] = await Promise.all(
    [link, directory].map((path) => realpath(path).catch(() => undefined)),
  );
  return one !== undefined && one === other;
}

/**
 * Writes the HTML report of a run next to its record.
 * @param record as the current checks judge it
 * @param results as for `withHomeLink`
 * @returns the path of the report
 */
export async function writePage(record: RunRecord, directory: string, results?: string): Promise<string> {
  // Lists need not judge the run again.
  if (existsSync(join(dirname(directory), indexFile)) && basename(directory) === record.id)
    await addRejudged(dirname(directory), checksId(), summaryOf(record, null));
  const page = join(directory, 'report.html');
  // Recognise lab's own reports by their footer, so that a user's file of the same name is not overwritten.
  const isLabReport = (text: string): boolean => text.includes(', record schema ');
  await replaceOwnFile(page, withHomeLink(renderHtml(record), directory, results), isLabReport, {
    flush: false,
  });
  return page;
}

/**
 * Prints the statistics of the runs if `asRepeats` is set. The records themselves are printed only with
 * --json; otherwise `reportRun` shows them.
 */
export function printRuns(
  context: CliContext,
  options: GlobalOptions,
  records: readonly RunRecord[],
  { asRepeats }: { asRepeats: boolean },
): void {
  const summaries = asRepeats ? summariseRepeats(records) : undefined;
  if (options.json === true) printJson(context, summaries === undefined ? records : { summaries, records });
  else if (summaries !== undefined && records.length > 0)
    printColoured(context, renderRepeats(summaries, layoutOf(context, options)));
}

/** Shortens a path for display: relative if it is inside the working folder, otherwise unchanged. */
export function displayPath(context: CliContext, path: string): string {
  const short = relative(context.cwd, path);
  return short.startsWith('..') ? path : short;
}
