import { resolve } from 'node:path';
import { measurementChecks } from '../../checks/parts/measurement-checks.ts';
import { commandCautions } from '../../real-cluster/command/output-cautions.ts';
import { recordOfMeasurement } from '../../real-cluster/record/measurement-record.ts';
import type { Observations } from '../../real-cluster/record/observations.ts';
import type { RunRecord } from '../../results/record.ts';
import { openStore } from '../../store/open-store.ts';
import { droppedEventResults, judgeRun } from '../../run/record/judge-run.ts';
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
  seen: Observations,
): Promise<RunRecord> {
  const { facts, files } = recordOfMeasurement(seen);
  const store = openStore(resolve(context.cwd, options.out));
  let record: RunRecord | undefined;
  try {
    record = judgeRun(facts, measurementChecks(facts), droppedEventResults(seen.journal));
    printMeasurement(context, options, record, seen);
  } catch (error) {
    // The facts outlive a failure of the analysis.
    await store.begin(record ?? { ...facts, broken: 'lab ended before it had judged the run' }, files);
    throw error;
  }
  const { directory, note } = await store.keep(record, { files }).catch(async (error: unknown) => {
    throw new HostError(messageOf(error), await saveElsewhere(context, options, seen, { record, files }));
  });
  if (note !== undefined) printNote(context, `note: ${note}`);
  const page = await tryWritePage(context, record, directory);
  if (page !== undefined && options.json !== true)
    await printPaths(context, { ...options, isSingleRun: true }, page);
  await writeReports(context, options, [{ record, directory }], 0);
  await writeSeriesPages(context, options, [record]);
  await updateHomePage(context, options.out);
  return record;
}

function printMeasurement(
  context: CliContext,
  options: Options,
  record: RunRecord,
  seen: Observations,
): void {
  if (options.json !== true) {
    printRun(context, options, record);
    return;
  }
  printJson(context, [record]);
  const running = seen.command?.runningPid === undefined ? [] : commandCautions(seen.command);
  for (const warning of [...running, ...seen.leftovers]) printNote(context, `warning: ${warning}`);
}

/** Tries to save a run in a new folder, and returns a hint that says whether that has worked. */
async function saveElsewhere(
  context: CliContext,
  options: Options,
  { clients, request }: Observations,
  { record, files }: { record: RunRecord; files: Map<string, string> },
): Promise<string> {
  try {
    const measured = { clients, servers: request.servers };
    const folder = await makePrivateFolder(context, options, measured);
    const { directory } = await openStore(folder).keep(record, { files });
    await tryWritePage(context, record, directory);
    return `lab has saved it elsewhere; see: lab explain ${shellQuote(directory)}`;
  } catch {
    return 'lab could not save it elsewhere either, so keep the report that it has printed';
  }
}
