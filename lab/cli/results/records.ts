import { stat } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { InfrastructureError, UsageError, inQuotes } from '../../util/errors.ts';
import { readOrEmpty } from '../../util/files/files.ts';
import { didYouMean } from '../../util/input/did-you-mean.ts';
import type { RunRecord } from '../../results/record.ts';
import { withDetails } from '../../software/event-details.ts';
import { isLog, runLogsOf } from '../../software/run-logs.ts';
import { openStore } from '../../store/open-store.ts';
import { latestLink } from '../../store/latest-link.ts';
import { readRecordFile } from '../../store/record-files.ts';
import type { CliContext } from '../program.ts';
import { printNote } from '../output.ts';
import { trialChecks } from '../../run/stage/trial.ts';
import type { Check } from '../../check.ts';
import { judgeRun } from '../../run/record/judge-run.ts';
import { scenarios } from '../registry/scenarios.ts';
import type { FinishedRun } from '../../run/record/save-record.ts';
import { measurementChecks } from '../../checks/parts/measurement-checks.ts';
import { homePage } from '../../store/home-link.ts';

/** Names of the runs in a results folder: the unreadable ones, then the others from oldest to newest. */
export async function runsIn(results: string): Promise<string[]> {
  const { runs, unreadable } = await openStore(results).read();
  return [...unreadable.map(({ run }) => run), ...runs.map(({ id }) => id)];
}

/**
 * Reads the record of a run.
 * @param run its id in the results folder, its folder, or the path of its record.json
 * @throws UsageError for an unknown run, suggesting similar ids; InfrastructureError if the record is invalid
 */
export async function readRun(cwd: string, results: string, run: string): Promise<FinishedRun> {
  const candidates = [resolve(results, run), resolve(cwd, run)].map((path) =>
    path.endsWith('.json') ? path : join(path, 'record.json'),
  );
  for (const file of candidates)
    if ((await stat(file).catch(() => undefined))?.isFile() === true) {
      const directory = resolve(file, '..');
      return { record: withLogs(await readRecordFile(file), directory), directory };
    }
  const known = await runsIn(results);
  throw new UsageError(
    `unknown run ${inQuotes(run)}`,
    known.length === 0
      ? `there are no runs in ${results}; 'lab scenario' records one`
      : didYouMean(run, known),
  );
}

/** If a record has no log lines, adds them from the log files next to it, if those files still exist. */
function withLogs(record: RunRecord, directory: string): RunRecord {
  // Parse the stored lines again: this version of lab may extract more details than the version that recorded
  // them.
  if (record.logs !== undefined) return { ...record, logs: record.logs.map(withDetails) };
  const read = (file: string): [string, string] => [file, readOrEmpty(join(directory, file))];
  return { ...record, logs: runLogsOf(record, record.files.filter(isLog).map(read)) };
}

/**
 * Reads the run that was asked for, by default the latest one.
 * @throws what readRun throws; UsageError if there is no run
 */
export async function readRunOrLatest(context: CliContext, out: string, asked?: string): Promise<RunRecord> {
  const results = resolve(context.cwd, out);
  return (await readRun(context.cwd, results, asked ?? (await latestRun(context, results)))).record;
}

/** Returns the latest readable run, and warns of unreadable ones, because they may be newer. */
export async function latestRun(context: CliContext, results: string): Promise<string> {
  const { runs, unreadable } = await openStore(results).read();
  if (runs.length > 0) noteUnreadable(context, unreadable);
  const run = runs.at(-1)?.id ?? unreadable.at(-1)?.run;
  if (run === undefined) throw noRuns(results);
  return run;
}

export function noteUnreadable(context: CliContext, runs: readonly { run: string; problem: string }[]): void {
  for (const { run, problem } of runs) printNote(context, `note: ${run} is left out: ${problem}`);
}

export function noRuns(results: string): UsageError {
  const hint = "record one with 'lab scenario hard-halt --stack heartbeat-sarge'";
  return new UsageError(`there are no runs in ${results}`, hint);
}

/**
 * Reads several runs. A run whose record cannot be read is reported and left out.
 * @throws UsageError for an unknown run; InfrastructureError if the only run cannot be read
 */
export async function readRuns(
  context: CliContext,
  results: string,
  runs: readonly string[],
): Promise<FinishedRun[]> {
  const kept: FinishedRun[] = [];
  for (const run of runs)
    try {
      kept.push(await readRun(context.cwd, results, run));
    } catch (error) {
      if (runs.length === 1 || !(error instanceof InfrastructureError)) throw error;
      noteUnreadable(context, [{ run, problem: error.message.split('\n')[0] ?? '' }]);
    }
  return kept;
}

/**
 * Returns true for entries of a results folder that are not runs. The shell pattern `lab-results/*` matches
 * these too.
 */
export function isNonRunEntry(path: string): boolean {
  const name = basename(path);
  return (
    ['index.jsonl', 'index.lock', 'baseline.json', 'nights', latestLink, 'runs.html', homePage].includes(
      name,
    ) || /^(?:hunt|sweep|tune)-\d|^series-\w+\.html$/.test(name)
  );
}

/**
 * Runs the current checks on a stored record. A user's scenario file is not loaded, so most of its checks
 * keep their results.
 */
export function judgedAgain(record: RunRecord): RunRecord {
  const checks = checksOf(record);
  // These say that the run exceeded the event limit, or ended early. They cannot be recomputed from the
  // record, so copy them.
  const copied = ['events-kept', 'ran-to-end'];
  const storedResults = checks && record.checks.filter(({ name }) => copied.includes(name));
  return judgeRun(record, checks, storedResults);
}

function checksOf(record: RunRecord): readonly Check[] | undefined {
  if (record.kind !== 'built') {
    const stored = record.checks.filter(({ service }) => service === undefined);
    return measurementChecks(
      record,
      stored.map((result) => ({ name: result.name, judge: () => result })),
    );
  }
  if (record.isTrial === true) return trialChecks;
  return scenarios.find(({ name }) => name === record.scenario)?.checks;
}
