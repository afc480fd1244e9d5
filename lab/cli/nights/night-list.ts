import { realpathSync } from 'node:fs';
import { relative } from 'node:path';
import { ciJobs, githubMatrix, gitlabPipeline } from '../../campaigns/nightly/ci-matrix.ts';
import { formatDuration } from '../../util/time/duration.ts';
import { labNameOf } from '../../campaigns/nightly/lab-name.ts';
import { nextAttempt } from '../../campaigns/nightly/outcome.ts';
import { forecast, countSkipped } from '../../campaigns/nightly/schedule.ts';
import { maxShards } from '../../results/nights/night.ts';
import { commandSettings } from '../../results/command-settings.ts';
import { spelledAsSettings } from '../../stack/application-settings.ts';
import { withoutSecrets } from '../../util/text/secrets.ts';
import { shownCommand } from '../../util/text/shown-command.ts';
import { counted } from '../../util/text/counted.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { CliContext } from '../program.ts';
import type { PreparedNight } from '../../campaigns/nightly/prepare-night.ts';
import type { NightRequest } from './night-request.ts';
import type { NightOptions } from './night-options.ts';
import { assignments, clientAndLoadSettings } from '../options.ts';
import { print, printJson, printNote } from '../output.ts';
import { group, line } from '../../../reports/document/blocks.ts';
import { table } from '../../../reports/document/table.ts';
import { terminalText } from '../../../reports/document/terminal.ts';

/**
 * Prints what a night would run.
 * @param stacksLine says how the stacks were chosen; undefined if an earlier night has done that
 */
export function printPlan(
  context: CliContext,
  options: NightOptions,
  request: NightRequest,
  prepared: PreparedNight,
  stacksLine: string | undefined,
): void {
  const format = options.json === true ? 'json' : options.format;
  if (format === 'github' || format === 'gitlab') {
    const { cells } = prepared.night;
    const shardCount = shardsOf(options, new Set(cells.map(labNameOf)).size, cells.length);
    const jobs = ciJobs(cells, shardCount, optionsForJobs(options, prepared.night));
    const pipeline = (): string =>
      gitlabPipeline(jobs, {
        command: commandInJobs(context.cwd, process.argv[1]),
        out: relative(context.cwd, request.out),
        budgetSeconds: request.budgetSeconds,
      });
    if (stacksLine !== undefined) printNote(context, stacksLine);
    print(context, format === 'github' ? githubMatrix(jobs) : pipeline());
    return;
  }
  if (options.shards !== undefined)
    throw new UsageError(
      '--shards is only for job lists of CI systems',
      "add --format, e.g. 'lab nightly --list --format github --shards 3'",
    );
  const data = { ...planSummary(request, prepared), stacks: stacksLine ?? null };
  if (format === 'json') printJson(context, data);
  else print(context, textOf(data));
}

function planSummary(request: NightRequest, { night, plan, without }: PreparedNight) {
  const tasks = plan.tasks.filter(({ cell, repeat }) => nextAttempt(night, cell.key, repeat) !== null);
  const { budgetSeconds } = request;
  const expected = forecast(tasks, { fits: plan.fits, budgetSeconds });
  return {
    cells: night.cells,
    runs: expected.starts.map(({ task, atSeconds }) => ({
      cell: task.cell.key,
      repeat: task.repeat,
      lab: task.lab,
      atSeconds: Math.round(atSeconds),
      seconds: task.cell.estimate.runSeconds,
      from: task.cell.estimate.from,
    })),
    seconds: Math.round(expected.seconds),
    budgetSeconds: budgetSeconds ?? null,
    leftOut: countSkipped(expected.leftOut),
    without,
    shard: night.shard,
    seed: night.seed,
    provider: night.provider,
    hostClass: night.hostClass,
    labsAtOnce: plan.slots,
    host: plan.host,
  };
}

function textOf(data: ReturnType<typeof planSummary> & { stacks: string | null }): string {
  const { runs, cells, leftOut, without, labsAtOnce, host, shard } = data;
  const part = shard === null ? '' : `, part ${shard.index} of ${shard.of}`;
  const labs = `${counted(Math.max(1, labsAtOnce), 'cluster')} at a time`;
  const resources = `${host.cores} cores${host.emulated ? ' without hardware virtualisation' : ''}, ${host.memoryMib} MiB free`;
  const repeatsOf = new Map(cells.map(({ key, repeats }) => [key, repeats]));
  const rows = runs.map((run, i) => [
    String(i + 1),
    run.cell,
    `${run.repeat} of ${repeatsOf.get(run.cell) ?? 1}`,
    `+${formatDuration(run.atSeconds)}`,
    formatDuration(run.seconds),
    run.from,
  ]);
  const total = `${counted(runs.length, 'run')}${part}: about ${formatDuration(data.seconds)} on ${data.provider}, ${labs} (${resources})`;
  const heads = ['#', 'stack/scenario', 'run', 'start', 'time', 'estimated from'];
  const content = [
    group([line(total), line(data.stacks)]),
    rows.length === 0 ? line('nothing to run') : table('Runs', heads, rows),
    group(
      leftOut.map(({ cell, repeats, why }) => line(`skipped: ${cell}, ${counted(repeats, 'run')}: ${why}`)),
    ),
    group(
      without.map(({ cell, why, isExcluded }) =>
        line(`${isExcluded ? 'skipped' : 'not applicable'}: ${cell}: ${why}`),
      ),
    ),
  ];
  return terminalText(content, { colour: false, width: Infinity });
}

/**
 * Returns the command with which a CI job starts lab: a relative path if lab is inside `cwd`, otherwise `lab`
 * from PATH.
 * @param script path of the script that Node is running; may be a symbolic link
 */
export function commandInJobs(cwd: string, script: string | undefined): string {
  const paths = script === undefined ? [] : [script, realpathSync(script)].map((each) => relative(cwd, each));
  const inside = paths.find((path) => !path.startsWith('..'));
  return inside === undefined ? 'lab' : shellQuote(`./${inside}`);
}

/** Returns the number of CI jobs: the value of --shards, or by default one job per lab. */
function shardsOf(options: NightOptions, labs: number, cells: number): number {
  if (options.shard !== undefined)
    throw new UsageError(
      '--shard cannot be used here: a CI job list always covers the whole night',
      'set the number of parts with --shards',
    );
  const count = options.shards === undefined ? labs : Number(options.shards);
  if (Number.isInteger(count) && count >= 1 && count <= maxShards) return Math.min(count, cells);
  throw new UsageError(
    `--shards: ${inQuotes(options.shards ?? '')} is not a whole number from 1 to ${maxShards}`,
  );
}

/**
 * Returns the options to pass to every CI job, so that all shards plan the same night, with the same seed.
 */
function optionsForJobs(options: NightOptions, { seed }: PreparedNight['night']): string[] {
  ensureHarmless({ ...assignments(options.set ?? []), ...clientAndLoadSettings(options) });
  const passedOn = [
    'config',
    'stacks',
    'scenarios',
    'repeat',
    'jobs',
    'budget',
    'out',
    'provider',
    'time',
    'client',
    'load',
    'maxStall',
  ] as const;
  const flags = passedOn.flatMap((name) => {
    const value = options[name];
    return value === undefined ? [] : [`--${name.replace('maxStall', 'max-stall')}`, String(value)];
  });
  const set = (options.set ?? []).flatMap((each) => ['--set', each]);
  return ['--seed', String(seed), ...flags, ...set];
}

/**
 * A job list appears in the logs of the CI system, and its jobs need the whole values.
 * @throws UsageError for a value that may hold a secret
 */
function ensureHarmless(typed: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(spelledAsSettings({ settings: [] }, typed))) {
    const shown = commandSettings.includes(name) ? shownCommand([value]) : withoutSecrets(value);
    if (shown !== value)
      throw new UsageError(
        `a job list would show all of ${name}, which may hold a password: ${shown}`,
        `put ${name} under settings in nightly.yaml, which the jobs read; a command can take its password from a file`,
      );
  }
}
