import { resolve } from 'node:path';
import { commandCautions } from '../../real-cluster/command/output-cautions.ts';
import type { MeasuredCluster } from '../../real-cluster/measure-cluster.ts';
import type { RunRecord } from '../../results/record.ts';
import { openStore } from '../../store/open-store.ts';
import { unjudged } from '../../run/record/save-record.ts';
import { HostError, messageOf } from '../../util/errors.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { printJson, printNote } from '../output.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { printPaths, printRun, tryWritePage } from '../results/print-run.ts';
import { writeReports } from '../results/run-reports.ts';
import { makePrivateFolder, type ResultOptions } from './folders.ts';
import { writeSeriesPages } from './series-page.ts';
import { updateHomePage } from '../results/home-page.ts';

type Options = GlobalOptions & ResultOptions;

/**
 * Judges a measurement, prints its report, and saves it. The report comes first, because a measurement cannot
 * be repeated at will, and a write to a disk may fail or hang after a fault.
 * @throws HostError if it cannot be saved in the results folder
 */
export async function reportMeasurement(
  context: CliContext,
  options: Options,
  made: MeasuredCluster,
): Promise<RunRecord> {
  const { facts, files, fatal } = made;
  const store = openStore(resolve(context.cwd, options.out));
  let record: RunRecord | undefined;
  try {
    record = made.judge(facts);
    printMeasurement(context, options, record);
  } catch (error) {
    // The facts outlive a failure of the analysis.
    await store.begin(record ?? unjudged(facts), files);
    throw error;
  }
  const { directory, note } = await store.keep(record, { files }).catch(async (error: unknown) => {
    throw new HostError(messageOf(error), await saveElsewhere(context, options, made, record));
  });
  if (note !== undefined) printNote(context, `note: ${note}`);
  const page = await tryWritePage(context, record, directory);
  if (page !== undefined && options.json !== true)
    await printPaths(context, { ...options, isSingleRun: true }, page);
  await writeReports(context, options, [{ record, directory }], 0);
  await writeSeriesPages(context, options, [record]);
  await updateHomePage(context, options.out);
  if (fatal !== undefined) throw fatal.error;
  return record;
}

function printMeasurement(context: CliContext, options: Options, record: RunRecord): void {
  if (options.json !== true) {
    printRun(context, options, record);
    return;
  }
  printJson(context, [record]);
  const { command = null, leftovers = [] } = record.measurement ?? {};
  const running = command?.runningPid === undefined ? [] : commandCautions(command);
  for (const warning of [...running, ...leftovers]) printNote(context, `warning: ${warning}`);
}

/** Tries to save a run in a new folder, and returns a hint that says whether that has worked. */
async function saveElsewhere(
  context: CliContext,
  options: Options,
  { measured, files }: MeasuredCluster,
  record: RunRecord,
): Promise<string> {
  try {
    const folder = await makePrivateFolder(context, options, measured);
    const { directory } = await openStore(folder).keep(record, { files });
    await tryWritePage(context, record, directory);
    return `lab has saved it elsewhere; see: lab explain ${shellQuote(directory)}`;
  } catch {
    return 'lab could not save it elsewhere either, so keep the report that it has printed';
  }
}
