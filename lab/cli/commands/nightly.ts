import { resolve } from 'node:path';
import { cacheFolder } from '../../machines/host/folders.ts';
import type { NightHost } from '../../campaigns/nightly/plan-night.ts';
import {
  newNight,
  planRerunOfFailed,
  resumedNight,
  type PreparedNight,
} from '../../campaigns/nightly/prepare-night.ts';
import { runPrepared } from '../../campaigns/nightly/run-prepared.ts';
import { isVirtual } from '../../results/host-class.ts';
import { failedCells, type Night } from '../../results/nights/night.ts';
import { labsHome } from '../../run/cluster/lab-folder.ts';
import { UsageError } from '../../util/errors.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { listLabs } from '../labs/known-labs.ts';
import { builtInFailureOf } from '../nights/built-in-failure.ts';
import { printPlan } from '../nights/night-list.ts';
import { nightlyCommand, type NightOptions } from '../nights/night-options.ts';
import { nightProvider, nightRequest, loadUserFiles, type NightRequest } from '../nights/night-request.ts';
import { nightView } from '../nights/night-view.ts';
import { defaultOut } from '../options.ts';
import { print, printResult, printNote } from '../output.ts';
import { finishNight } from '../nights/print-night.ts';
import { displayPath } from '../results/print-run.ts';
import { withRunner } from '../workers/runner.ts';
import { styleOf } from '../terminal/progress.ts';

export const examples: Examples = [
  ['lab nightly --list', 'show what would run and how long it takes'],
  ['lab nightly --budget 4h', 'the most important runs in four hours'],
  ['lab nightly --stacks heartbeat-sarge --scenarios hard-halt --repeat 5', 'a small night'],
  ['lab nightly --resume', 'continue after a crash or Ctrl-C'],
  ['lab nightly --failed', 'repeat what failed last night'],
  ['lab nightly --shard 2/3 --seed 7', 'the second of three machines'],
  ['lab nightly --list --format github --shards 3', 'a job matrix for GitHub Actions'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  nightlyCommand(subcommand).action(async (_options, command) => {
    const options: NightOptions = command.optsWithGlobals();
    if (options.resume !== undefined || options.failed === true) refuseConflictingOptions(options);
    const asked = await nightRequest(context, options);
    const { request, describeStacks, ...parts } = await loadUserFiles(asked, context, options.config);
    const home = labsHome(context.cwd);
    const host: NightHost = {
      ...parts,
      builtInFailureOf,
      home,
      cache: cacheFolder(context.env),
      out: request.out,
      jobs: options.jobs,
      listLabs: () => listLabs(home),
      withRunner: (inWorkers, work) => withRunner(context, { home, inWorkers, keepsClusters: true }, work),
      note: printNote.bind(undefined, context),
    };
    const { prepared, why } = await prepareNight(context, options, request, host);
    if (prepared === undefined) {
      printResult(context, options, null, `nothing to repeat: ${why}`);
      return;
    }
    const isNew = options.resume === undefined && options.failed !== true;
    const stacksLine = isNew ? describeStacks(prepared.night) : undefined;
    if (options.list === true) {
      printPlan(context, options, request, prepared, stacksLine);
      return;
    }
    for (const { cell, why, isUnsupported } of prepared.without)
      if (isUnsupported) printNote(context, `skipped: ${cell}: ${why}`);
    const { rules, accept } = request.loadedConfig.config;
    const night = await runPrepared(host, prepared, {
      resumed: options.resume !== undefined,
      rules,
      budgetSeconds: request.budgetSeconds,
      signal: context.signal,
      display: (each) => {
        const style = options.quiet === true ? 'quiet' : styleOf(context, options);
        if (style !== 'quiet' && stacksLine !== undefined) printNote(context, stacksLine);
        if (style !== 'quiet') printNote(context, `provider: ${prepared.provider.name} (${why})`);
        return nightView({ night: each, stream: context.stderr, style, fits: prepared.plan.fits });
      },
    });
    const { exitCode, report } = await finishNight(context, options, {
      out: request.out,
      nightId: night.id,
      rules,
      accept,
      notifyUrl: request.notifyUrl,
      reports: options.reports === undefined ? undefined : resolve(context.cwd, options.reports),
    });
    if (options.json !== true && failedCells(report.night, report.runs).length > 0)
      print(context, 'Repeat: lab nightly --failed');
    if (options.json !== true && report.judgement.verdict === 'regressed')
      print(context, `Accept as normal: lab baseline accept ${night.id}${outFlag(context, request.out)}`);
    context.exitWith(exitCode);
  });
}

/**
 * Returns the option that `lab baseline` needs to find this results folder; it does not read nightly.yaml.
 */
function outFlag(context: CliContext, out: string): string {
  if (out === resolve(context.cwd, defaultOut)) return '';
  return ` --out ${shellQuote(displayPath(context, out))}`;
}

/**
 * Plans a new night, the rest of an interrupted night (--resume), or the failed runs of the newest night
 * (--failed). `why` explains the choice of provider. If --failed finds nothing to repeat, `prepared` is
 * undefined and `why` says so.
 */
async function prepareNight(
  context: CliContext,
  options: NightOptions,
  request: NightRequest,
  host: NightHost,
): Promise<{ prepared: PreparedNight | undefined; why: string }> {
  const { resume } = options;
  const openProvider = async ({ provider, hostClass }: Night): Promise<PreparedNight['provider']> => {
    const time = options.time ?? (isVirtual(hostClass) ? 'virtual' : 'real');
    return (await nightProvider(context, { ...options, provider, time }, undefined)).provider;
  };
  if (options.failed === true) {
    const { of: nightId, prepared } = await planRerunOfFailed(host, openProvider);
    const why =
      prepared === undefined
        ? `all runs of ${nightId} passed; cells that it did not run are not repeated`
        : `${nightId} ran on it`;
    return { prepared, why };
  }
  if (resume === undefined) {
    const { provider, choice, time } = await nightProvider(
      context,
      options,
      request.loadedConfig.config.provider,
      host.stacks.find((stack) => stack.project !== undefined)?.project,
    );
    // The jobs of a CI system run on other hosts, whose kind of time may differ from that of this one.
    const isForCiJobs = options.format === 'github' || options.format === 'gitlab';
    const knownTime = isForCiJobs ? options.time : time;
    const mayRunInVirtualTime = provider.name === 'qemu' && knownTime !== 'real';
    return { prepared: await newNight(host, provider, { ...request, mayRunInVirtualTime }), why: choice.why };
  }
  const prepared = await resumedNight(host, resume === true ? undefined : resume, openProvider);
  return { prepared, why: `${prepared.night.id} was started on it` };
}

/** @throws UsageError for an option that would change what a resumed or repeated night runs */
function refuseConflictingOptions(options: NightOptions): void {
  const fixedOptions = [
    'stacks',
    'scenarios',
    'set',
    'client',
    'load',
    'repeat',
    'seed',
    'maxStall',
    'shard',
    'shards',
  ] as const;
  const given = fixedOptions.find((name) => options[name] !== undefined)?.replace('maxStall', 'max-stall');
  if (options.resume !== undefined && options.failed === true)
    throw new UsageError('--resume and --failed cannot be combined', 'resume the night first, then repeat');
  if (options.failed === true && (options.format === 'github' || options.format === 'gitlab'))
    throw new UsageError(`--failed cannot be used with --format ${options.format}`, 'run it on one host');
  if (given !== undefined)
    throw new UsageError(
      options.failed === true
        ? `--${given} cannot be used with --failed: the runs are repeated as they were`
        : `--${given} cannot be used with --resume: the night continues as it was started`,
      "to change it, start a new night with 'lab nightly'",
    );
}
