import { join, relative, resolve, sep } from 'node:path';
import { renderRunsHtml, renderRunsMarkdown } from '../../../reports/runs/document.ts';
import { renderRunsCsv, renderRunsJunit } from '../../../reports/runs/for-ci.ts';
import { messageOf } from '../../util/errors.ts';
import { replaceFile, replaceOwnFile } from '../../util/files/files.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { layoutOf, print, printColoured, printJson, printNote } from '../output.ts';
import { displayPath } from './print-run.ts';
import type { RunRecord } from '../../results/record.ts';
import { renderSweep, renderSweepHtml } from '../../../reports/sweep/document.ts';
import { sweepOf } from '../../../reports/sweep/sweep.ts';
import type { FinishedRun } from '../../run/record/save-record.ts';
import { withHomeLink } from '../../store/home-link.ts';

/** File name of the HTML overview of several runs, in the results folder. */
const runsPage = 'runs.html';
/** Recognises a report that lab wrote, in any of the formats. */
const isLabReport = (text: string): boolean =>
  /Runs of one command|<testsuites name="lab scenario"|^run,stack,|^\| Scenario \| Stack \| Verdict /m.test(
    text,
  );

const allFormats: readonly { file: string; render: typeof renderRunsHtml }[] = [
  { file: runsPage, render: renderRunsHtml },
  { file: 'junit.xml', render: renderRunsJunit },
  { file: 'runs.md', render: renderRunsMarkdown },
  { file: 'runs.csv', render: renderRunsCsv },
];

/**
 * Writes an HTML overview to `overviewFolder` if there are several runs, and all formats to the folder
 * given with --reports. If a report cannot be written, a note is printed and the command does not fail.
 * `missing` counts the runs that did not finish or cannot be read.
 */
export async function writeReports(
  context: CliContext,
  options: GlobalOptions & { out: string; reports?: string | undefined },
  runs: readonly FinishedRun[],
  missing: number,
  overviewFolder = resolve(context.cwd, options.out),
): Promise<void> {
  if (runs.length + missing === 0) return;
  const results = resolve(context.cwd, options.out);
  const write = async (folder: string, formats: typeof allFormats): Promise<boolean> => {
    const listed = runs.map(({ record, directory }) => ({
      record,
      page: relative(folder, join(directory, 'report.html')).split(sep).join('/'),
    }));
    let isComplete = true;
    // Try every format, so that one failure does not leave the reports of an earlier command in place.
    for (const { file, render } of formats)
      try {
        await makeFolder(folder);
        const text = render(listed, missing);
        const linked = folder === overviewFolder ? withHomeLink(text, folder, results) : text;
        await replaceOwnFile(join(folder, file), linked, isLabReport);
      } catch (error) {
        printNote(context, `note: ${file} could not be written to ${folder}: ${messageOf(error)}`);
        isComplete = false;
      }
    return isComplete;
  };
  const hasPage = runs.length > 1 && (await write(overviewFolder, allFormats.slice(0, 1)));
  if (options.reports !== undefined) await write(resolve(context.cwd, options.reports), allFormats);
  if (hasPage && options.json !== true)
    print(context, `All runs: ${displayPath(context, join(overviewFolder, runsPage))}`);
}

/** Writes sweep.html and sweep.json. If that fails, prints a note instead of throwing. */
export async function writeSweepReports(
  context: CliContext,
  results: string,
  folder: string,
  records: readonly RunRecord[],
  plannedRuns: number,
): Promise<void> {
  try {
    const sweep = sweepOf(records);
    await replaceFile(join(folder, 'sweep.html'), withHomeLink(renderSweepHtml(sweep), folder, results));
    await replaceFile(join(folder, 'sweep.json'), `${JSON.stringify({ ...sweep, plannedRuns }, null, 2)}\n`);
  } catch (error) {
    printNote(context, `note: cannot write the report of the sweep: ${messageOf(error)}`);
  }
}

export function printSweep(
  context: CliContext,
  options: GlobalOptions,
  folder: string,
  records: readonly RunRecord[],
  plannedRuns: number,
): void {
  const sweep = sweepOf(records);
  if (options.json === true) printJson(context, { ...sweep, plannedRuns });
  else {
    printColoured(context, renderSweep(sweep, layoutOf(context, options)));
    print(context, `Report: ${displayPath(context, join(folder, 'sweep.html'))}`);
  }
}
