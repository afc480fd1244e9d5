import { Option } from '@commander-js/extra-typings';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { z } from 'zod';
import { UsageError, inQuotes, exitCode, HostError } from '../../util/errors.ts';
import { didYouMean } from '../../util/input/did-you-mean.ts';
import { counted } from '../../util/text/counted.ts';
import type { CliContext, Examples, GlobalOptions, Subcommand } from '../program.ts';
import { notifyOption, outOption, reportsOption } from '../options.ts';
import { printNote } from '../output.ts';
import { exitCodeOf, reportRun, printRuns, displayPath } from '../results/print-run.ts';
import { sweepsIn } from '../../store/run-folder.ts';
import { isNonRunEntry, latestRun, readRuns, runsIn, noRuns, judgedAgain } from '../results/records.ts';
import { writeSweepReports, printSweep, writeReports } from '../results/run-reports.ts';
import { writeSeriesPages } from '../measure/series-page.ts';
import { regenerateNightReports, mergeAndPrint } from '../nights/print-night.ts';
import { checkedUrl, readNightConfig } from '../../campaigns/nightly/config.ts';
import { readOrEmpty } from '../../util/files/files.ts';
import { validJson } from '../../util/input/strict-schema.ts';
import { examplesText } from '../help.ts';
import type { FinishedRun } from '../../run/record/save-record.ts';
import { readTuning, reportTuning } from '../tune/results.ts';
import { updateHomePage } from '../results/home-page.ts';

export const examples: Examples = [
  ['lab report', 'the latest run'],
  ['lab report --open', 'all results, in a browser'],
  ['lab report lab-results/*', 'all runs, except those of sweeps, hunts and tunings'],
  ['lab report lab-results/* --summary', 'median, worst and spread of all runs'],
  ['lab report tune-20270105T085515Z-shop', 'a tuning'],
  ['lab report --night', 'the latest night'],
  ['lab report merge shards/* --out lab-results', 'join the shards of a night'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  const report = subcommand
    .description(
      'Judge recorded runs again with the checks of this release, and redraw their reports. Records are not changed.',
    )
    .argument(
      '[run...]',
      'id, folder or record.json of a run, or the folder of a tuning (default: the latest run)',
    )
    .option('--sweep', 'redraw a sweep instead: give its folder (default: the latest sweep)')
    .option('--night', 'redraw a night instead: give its id (default: the latest night)')
    .option('--open', 'open the page of all results in a browser')
    .addOption(reportsOption)
    .option('--summary', 'summarise all runs together: median, worst and spread')
    .addOption(outOption)
    .action(async (asked, _options, command) => {
      const options = command.optsWithGlobals();
      const results = resolve(context.cwd, options.out);
      if (options.sweep === true && options.night === true)
        throw new UsageError('--sweep cannot be combined with --night', 'run lab report once for each');
      const draw =
        options.sweep === true ? reportSweep : options.night === true ? regenerateNightReports : reportRuns;
      const isOnlyOpened = options.open === true && draw === reportRuns && asked.length === 0;
      if (!isOnlyOpened) context.exitWith(await draw(context, options, results, asked));
      // A night has updated the page.
      if (draw === regenerateNightReports && options.open !== true) return;
      const home = await updateHomePage(context, results);
      if (options.open === true) await openInBrowser(context, home, results);
    });
  report
    .command('merge')
    .summary('merge results folders, and join the shards of a night')
    .description(
      'Merge results folders into --out. Existing runs are never overwritten. Shards of a night are joined into one night, which is ' +
        'judged again.\n\nExit status: 0 no regression, 1 regression, 2 unknown, e.g. if a shard is missing',
    )
    .argument('<folder...>', 'results folders to merge')
    .option(
      '--config <file>',
      'file with the rules to judge by (default: nightly.yaml, then the rules of the shards)',
    )
    .addOption(
      new Option(
        '--accept <when>',
        'when to add results to the accepted history: unchanged or never (default: nightly.yaml, then unchanged)',
      ).choices(['unchanged', 'never'] as const),
    )
    .addOption(notifyOption)
    .addHelpText(
      'after',
      examplesText([
        ['lab report merge shards/* --out lab-results', 'add the shards of a night to lab-results'],
        ['lab report merge shards/* --out lab-results --reports night', 'also write the reports to night/'],
      ]),
    )
    .action(async (folders, _options, command) => {
      const options = command.optsWithGlobals();
      const { accept, notify, reports } = options;
      const config = (await readNightConfig(context.cwd, options.config))?.config;
      const request = {
        folders: folders.map((folder) => resolve(context.cwd, folder)),
        out: resolve(context.cwd, options.out),
        rules: config?.rules,
        accept: accept ?? config?.accept ?? 'unchanged',
        notifyUrl: notify === undefined ? config?.notify : checkedUrl(notify, '--notify'),
        reports: reports === undefined ? undefined : resolve(context.cwd, reports),
      };
      context.exitWith(await mergeAndPrint(context, options, request));
    });
}

/** @throws UsageError if there are no results, HostError if their page could not be written */
async function openInBrowser(context: CliContext, page: string | undefined, results: string): Promise<void> {
  if (!existsSync(results)) throw noRuns(results);
  if (page === undefined)
    throw new HostError(`there is no page of the results in ${results}`, 'see the note above');
  printNote(context, `opening ${displayPath(context, page)}`);
  const { default: open } = await import('open');
  await open(pathToFileURL(page).href);
}

/** Judges recorded runs again and regenerates their reports. @returns the exit code */
async function reportRuns(
  context: CliContext,
  options: GlobalOptions & { out: string; reports?: string; summary?: true },
  results: string,
  asked: readonly string[],
): Promise<number> {
  const stored = asked.length === 1 ? await readTuning(context.cwd, results, asked.join()) : undefined;
  if (stored !== undefined) {
    await reportTuning(context, options, stored.tuning, stored.folder);
    return exitCode[stored.tuning.verdict];
  }
  const named = asked.length === 1 ? asked : asked.filter((path) => !isNonRunEntry(path));
  const runs = asked.length > 0 ? named : [await latestRun(context, results)];
  if (runs.length === 0) throw noRuns(results);
  const judgedRuns: FinishedRun[] = [];
  for (const { record, directory } of await readRuns(context, results, runs)) {
    const judged = judgedAgain(record);
    if (judged.verdict !== record.verdict)
      printNote(
        context,
        `note: the verdict of ${record.id} was ${record.verdict} and is now ${judged.verdict}`,
      );
    if (options.summary !== true)
      await reportRun(context, { ...options, isSingleRun: runs.length === 1 }, judged, directory);
    judgedRuns.push({ record: judged, directory });
  }
  const records = judgedRuns.map(({ record }) => record);
  const missing = runs.length - records.length;
  await writeReports(context, options, judgedRuns, missing);
  await writeSeriesPages(context, options, records);
  printRuns(context, options, records, { asRepeats: options.summary === true });
  return exitCodeOf(records, missing);
}

/**
 * Judges the runs in a sweep's folder again and regenerates the report of the sweep.
 * @returns the exit code
 */
async function reportSweep(
  context: CliContext,
  options: GlobalOptions & { out: string; reports?: string },
  results: string,
  asked: readonly string[],
): Promise<number> {
  const known = await sweepsIn(results);
  const [name = known.at(-1), ...more] = asked;
  if (name === undefined)
    throw new UsageError(
      `there are no sweeps in ${results}`,
      "run one, e.g. 'lab sweep hard-halt --set deadtime=5,10'",
    );
  if (more.length > 0)
    throw new UsageError('--sweep takes one sweep at a time', `lab report --sweep ${name}`);
  const folders = [resolve(results, name), resolve(context.cwd, name)];
  const runs = await Promise.all(folders.map(runsIn));
  const at = runs.findIndex((each) => each.length > 0);
  const folder = folders[at];
  if (folder === undefined) throw new UsageError(`unknown sweep ${inQuotes(name)}`, didYouMean(name, known));
  const readable = await readRuns(context, folder, runs[at] ?? []);
  const judgedRuns = readable.map(({ record, directory }) => ({ record: judgedAgain(record), directory }));
  const records = judgedRuns.map(({ record }) => record);
  // A sweep that was killed has no `plannedRuns`. Then expect the planned repeats (`blow.of`) for each combination
  // that has a record.
  const stored = validJson(z.object({ plannedRuns: z.int() }), readOrEmpty(resolve(folder, 'sweep.json')));
  const combinations = new Set(records.map(({ settings }) => JSON.stringify(settings))).size;
  const planned = stored?.plannedRuns ?? combinations * (records[0]?.blow?.of ?? 1);
  const missing = Math.max(runs[at]?.length ?? 0, planned) - records.length;
  if (missing > 0) printNote(context, `note: the sweep lacks at least ${counted(missing, 'run')}`);
  printSweep(context, options, folder, records, planned);
  await writeSweepReports(context, results, folder, records, planned);
  if (options.reports !== undefined) await writeReports(context, options, judgedRuns, missing, folder);
  return exitCodeOf(records, missing);
}
