import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import {
  concludeNight,
  mergeNights,
  nightPage,
  type FinishRequest,
  type FinishedNight,
  type MergeRequest,
  type NightOutputs,
} from '../../campaigns/nightly/conclude-night.ts';
import type { NightReport } from '../../results/nights/night-report.ts';
import { nightDirectory } from '../../store/night-files.ts';
import { UsageError, exitCode, messageOf } from '../../util/errors.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { layoutOf, print, printColoured, printJson, printNote } from '../output.ts';
import { displayPath } from '../results/print-run.ts';
import type { Layout } from '../../../reports/document/terminal/text.ts';
import { notify } from '../../campaigns/nightly/webhook.ts';
import { renderNightCsv } from '../../../reports/night/csv.ts';
import { renderNightHtml, renderNightMarkdown, renderNightText } from '../../../reports/night/document.ts';
import { renderNightJson } from '../../../reports/night/json.ts';
import { renderNightJunit } from '../../../reports/night/junit.ts';
import { nightsInOrder } from '../../campaigns/nightly/regressions/read-nights.ts';
import { readJudgement } from '../../store/judgement-file.ts';
import { readNightConfig } from '../../campaigns/nightly/config.ts';
import { Rules } from '../../results/nights/judgement.ts';
import { openStore } from '../../store/open-store.ts';
import { counted } from '../../util/text/counted.ts';
import { missingShards } from '../../campaigns/nightly/regressions/gather-night.ts';
import { updateHomePage } from '../results/home-page.ts';

export interface NightParts extends Pick<NightOutputs, 'writers' | 'notify'> {
  renderText: (report: NightReport, layout: Layout) => string;
}

const dataFile = 'report.json';

export const nightParts: NightParts = {
  writers: [
    { file: nightPage, render: renderNightHtml },
    { file: 'junit.xml', render: renderNightJunit },
    { file: 'night.md', render: renderNightMarkdown },
    { file: 'night.csv', render: renderNightCsv },
    { file: dataFile, render: renderNightJson },
  ],
  renderText: renderNightText,
  notify,
};

/** Judges a night, writes its reports and prints the result. */
export async function finishNight(
  context: CliContext,
  options: GlobalOptions,
  asked: FinishRequest,
  parts = nightParts,
): Promise<FinishedNight> {
  const finished = await concludeNight(asked, outputsOf(context, parts));
  if (options.json === true) printJson(context, jsonOf(context, finished.report, parts));
  else printNight(context, options, asked.out, finished.report, parts);
  await updateHomePage(context, asked.out);
  return finished;
}

function outputsOf(context: CliContext, parts = nightParts): NightOutputs {
  return { ...parts, signal: context.signal, note: printNote.bind(undefined, context) };
}

function printNight(
  context: CliContext,
  options: GlobalOptions,
  out: string,
  report: NightReport,
  parts = nightParts,
): void {
  const { judgement } = report;
  try {
    printColoured(context, parts.renderText(report, layoutOf(context, options)));
  } catch (error) {
    printNote(context, `note: the result could not be shown in full: ${messageOf(error)}`);
    print(context, judgement.sentence);
  }
  const page = join(nightDirectory(out, judgement.night), nightPage);
  if (existsSync(page)) print(context, `Report: ${displayPath(context, page)}`);
}

/**
 * Returns the content of report.json, for --json. If that report cannot be generated, returns only the
 * night's judgement.
 */
function jsonOf(context: CliContext, report: NightReport, { writers } = nightParts): unknown {
  try {
    const writer = writers.find(({ file }) => file === dataFile);
    if (writer === undefined) throw new Error(`no report is called ${dataFile}`);
    return JSON.parse(writer.render(report));
  } catch (error) {
    printNote(context, `note: ${dataFile} of ${report.night.id} could not be generated: ${messageOf(error)}`);
    return { judgement: report.judgement };
  }
}

/**
 * Implements `lab report --night`: judges a night again from its records and regenerates its reports. The
 * rules come from nightly.yaml or, without that file, from the night's earlier judgement.
 * @returns the exit code
 * @throws UsageError if there is no such night
 */
export async function regenerateNightReports(
  context: CliContext,
  options: GlobalOptions & { reports?: string },
  out: string,
  asked: readonly string[],
): Promise<number> {
  const runs = await openStore(out).summaries();
  const allNights = await nightsInOrder(out, runs, printNote.bind(undefined, context));
  const [nightId = allNights.at(-1)?.id, ...more] = asked;
  if (nightId === undefined) throw new UsageError(`there is no night in ${out}`, "'lab nightly' runs one");
  if (more.length > 0)
    throw new UsageError('--night takes one night at a time', `lab report --night ${nightId}`);
  const earlier = allNights.some(({ id }) => id === nightId) ? await readJudgement(out, nightId) : undefined;
  const nightConfig = await readNightConfig(context.cwd, undefined);
  const finished = await finishNight(context, options, {
    out,
    nightId,
    rules: nightConfig?.config.rules ?? earlier?.rules ?? Rules.parse({}),
    accept: 'never',
    reports: options.reports === undefined ? undefined : resolve(context.cwd, options.reports),
    reportsOnly: true,
  });
  const { verdict } = finished.judgement;
  if (earlier !== undefined && earlier.verdict !== verdict)
    printNote(context, `note: ${nightId} was ${earlier.verdict} when it ended and is ${verdict} now`);
  return finished.exitCode;
}

/**
 * Implements `lab report merge`.
 * @returns the exit code of the worst night
 * @throws UsageError if the folders cannot be merged
 */
export async function mergeAndPrint(
  context: CliContext,
  options: GlobalOptions,
  asked: MergeRequest,
): Promise<number> {
  const { merged, nights } = await mergeNights(asked, outputsOf(context));
  await updateHomePage(context, asked.out);
  const { copied, present } = merged;
  for (const { folder, run, problem } of merged.unreadable)
    printNote(context, `note: ${displayPath(context, join(folder, run))} was skipped: ${problem}`);
  for (const night of merged.joined)
    for (const { run, problem } of missingShards(night))
      printNote(context, `note: ${night.id} is incomplete: ${run} is missing: ${problem}`);
  if (options.json === true)
    printJson(context, { copied, present, nights: nights.map(({ report }) => jsonOf(context, report)) });
  else {
    const counts = `${counted(copied.length, 'run')} copied, ${present.length} already there`;
    print(context, `${displayPath(context, asked.out)}: ${counts}`);
    for (const { report } of nights) printNight(context, options, asked.out, report);
    if (nights.length === 0)
      printNote(context, 'note: nothing was judged, because there were no shards to join');
  }
  // The verdict of a night already allows for its unreadable runs.
  if (nights.length === 0 && merged.unreadable.length > 0) return exitCode.unknown;
  const codes = nights.map((night) => night.exitCode);
  return [exitCode.fail, exitCode.unknown].find((code) => codes.includes(code)) ?? exitCode.pass;
}
