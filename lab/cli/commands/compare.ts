import { basename, resolve } from 'node:path';
import { UsageError, inQuotes } from '../../util/errors.ts';
import type { Night } from '../../results/nights/night.ts';
import { readNights } from '../../store/night-files.ts';
import { openStore } from '../../store/open-store.ts';
import { summaryOf } from '../../results/summarise.ts';
import { compareRuns, type ComparedRun, type RunComparison } from '../../../reports/compare/runs.ts';
import { compareNights, type ComparedNight, type NightComparison } from '../../../reports/compare/nights.ts';
import { renderComparison } from '../../../reports/compare/text.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { outOption } from '../options.ts';
import { layoutOf, printColoured, printJson, printNote } from '../output.ts';
import { readRun, judgedAgain, noteUnreadable } from '../results/records.ts';
import { versionsOf } from '../../campaigns/nightly/regressions/read-nights.ts';

export const examples: Examples = [
  ['lab compare', 'the latest run with the one before'],
  ['lab compare <run> <run>', 'two runs (see: lab list runs)'],
  ['lab compare night-20261121T010000Z night-20261122T010000Z', 'two nights'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(
      'Compare two runs or two nights: verdicts, stalls, phases, errors, losses, settings and versions.',
    )
    .argument(
      '[run]',
      'run (id or folder) or night (id) (default: the previous run of the same scenario and stack)',
    )
    .argument('[other]', 'run or night to compare it with (default: the latest run)')
    .addOption(outOption)
    .action(async (first, second, _options, command) => {
      const options = command.optsWithGlobals();
      const results = resolve(context.cwd, options.out);
      const [a, b] = first === undefined ? await newestRuns(context, results) : [first, second];
      if (b === undefined)
        throw new UsageError('a second run is needed for the comparison', "e.g. 'lab compare <run> <run>'");
      const comparison = await compareByName(context, results, a, b);
      if (options.json === true) printJson(context, comparison);
      else printColoured(context, renderComparison(comparison, layoutOf(context, options)));
    });
}

/**
 * Returns the two newest runs with the latest run's scenario and stack, the older first.
 * @throws UsageError if there are fewer
 */
async function newestRuns(context: CliContext, results: string): Promise<[string, string]> {
  const { runs, unreadable } = await openStore(results).read();
  noteUnreadable(context, unreadable);
  const latest = runs.at(-1);
  const before = runs
    .slice(0, -1)
    .findLast(({ stack, scenario }) => stack === latest?.stack && scenario === latest.scenario);
  if (latest !== undefined && before !== undefined) return [before.id, latest.id];
  if (latest === undefined)
    throw new UsageError(
      `there are no runs in ${results}`,
      "record two with 'lab scenario hard-halt --stack heartbeat-sarge --repeat 2'",
    );
  throw new UsageError(
    `${latest.id} is the only run of ${latest.scenario} on ${latest.stack}`,
    "run the scenario again, or name two runs: 'lab compare <run> <run>'",
  );
}

async function compareByName(
  context: CliContext,
  results: string,
  first: string,
  second: string,
): Promise<RunComparison | NightComparison> {
  const { nights, unreadable } = await readNights(results);
  const [a, b] = [first, second].map((asked) => {
    const name = basename(resolve(asked));
    const broken = unreadable.find(({ night }) => night === name);
    if (broken !== undefined) throw new UsageError(`night ${name} cannot be read: ${broken.problem}`);
    return nights.find(({ id }) => id === name);
  });
  if (a !== undefined && b !== undefined) return await loadAndCompareNights(context, results, a, b);
  if (a !== undefined || b !== undefined) {
    const [night, other] = a === undefined ? [second, first] : [first, second];
    throw new UsageError(
      `${inQuotes(night)} is a night, but ${inQuotes(other)} is not`,
      nights.length < 2
        ? `'lab list runs --night ${basename(night)}' shows the runs of the night`
        : `give two nights: ${nights.map(({ id }) => id).join(', ')}`,
    );
  }
  // Judge both runs again with the current checks, as `lab report` does.
  const read = async (asked: string): Promise<ComparedRun> => {
    const record = judgedAgain((await readRun(context.cwd, results, asked)).record);
    return { record, summary: summaryOf(record, null) };
  };
  return compareRuns(await read(first), await read(second));
}

async function loadAndCompareNights(
  context: CliContext,
  results: string,
  a: Night,
  b: Night,
): Promise<NightComparison> {
  const store = openStore(results);
  const { runs, notes } = await store.read();
  for (const note of notes) printNote(context, `note: ${note}`);
  const withRuns = (night: Night): ComparedNight => {
    const runIds = new Set(night.attempts.map(({ run }) => run));
    return { night, runs: runs.filter(({ id }) => runIds.has(id)) };
  };
  const first = withRuns(a);
  const second = withRuns(b);
  // Read one record per set of software versions (`versionsDigest`), or none if all runs used the same
  // versions.
  const runOfDigest = new Map([...first.runs, ...second.runs].map((run) => [run.versionsDigest, run.id]));
  const read = await versionsOf(store, runOfDigest.size > 1 ? runOfDigest.values() : []);
  const versions = new Map([...runOfDigest].map(([digest, run]) => [digest, read.get(run)]));
  return compareNights(first, second, versions);
}
