import { randomInt } from 'node:crypto';
import { join, resolve } from 'node:path';
import { cacheFolder } from '../../machines/host/folders.ts';
import { durationsOf } from '../../campaigns/nightly/plan-night.ts';
import type { RunRecord } from '../../results/record.ts';
import { runUnattended } from '../../campaigns/workers/runner.ts';
import { frozenSettingsOf } from '../../run/cluster/live-settings.ts';
import { sum } from '../../results/figures.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import { ensureProviderSupports } from '../../stack/provider-support.ts';
import { axesOf, cellsOf, type Cell } from '../../stack/settings-grid.ts';
import { openStore } from '../../store/open-store.ts';
import { newSweepFolder, sweepsIn } from '../../store/run-folder.ts';
import { HostError } from '../../util/errors.ts';
import { runSweep, type SweepWork } from '../../campaigns/sweep.ts';
import type { CliContext, Examples, GlobalOptions, Subcommand } from '../program.ts';
import { keptClusterHelp, isWorthKeeping } from '../labs/kept-cluster.ts';
import { listLabs } from '../labs/known-labs.ts';
import {
  collect,
  currentEditionOption,
  keepFailedOption,
  oneStack,
  outOption,
  repeatOf,
  seedOf,
  stackOption,
  withRunOptions,
  reportsOption,
} from '../options.ts';
import { printResult, printNote } from '../output.ts';
import { exitCodeOf } from '../results/print-run.ts';
import { withProgress } from '../terminal/progress.ts';
import { prepareHost } from '../labs/ready-host.ts';
import { labRequest, type ClusterOptions } from '../labs/request.ts';
import { scenarioFrom, ensureSuited } from '../load/own-scenario.ts';
import { stackFrom } from '../load/own-stack.ts';
import { writeSweepReports, printSweep, writeReports } from '../results/run-reports.ts';
import { jobsOf, withRunner } from '../workers/runner.ts';
import type { Runner } from '../../campaigns/workers/runner.ts';
import { progressOfRuns } from '../workers/view.ts';
import { estimateOf } from '../../campaigns/nightly/estimate.ts';
import { formatDuration } from '../../util/time/duration.ts';
import type { RunSummary } from '../../results/run-summary.ts';
import { counted } from '../../util/text/counted.ts';
import { updateHomePage } from '../results/home-page.ts';

export const examples: Examples = [
  ['lab sweep hard-halt --stack heartbeat-sarge --set deadtime=5,10,30', 'three combinations'],
  ['lab sweep hard-halt --set deadtime=5,10 --set keepalive=1,2 --repeat 5', 'four, five runs each'],
  ['lab sweep hard-halt --set deadtime=5,30 --dry-run', 'how long would it take?'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  const base = subcommand
    .description(
      'Run a scenario with different settings and plot the stall. Each combination of settings starts from a healthy cluster.',
    )
    .argument('<scenario>', 'name of the scenario (see: lab list scenarios), or a file with your own')
    .argument('[stack]', 'same as --stack')
    .addOption(stackOption)
    .addOption(currentEditionOption)
    .option('--set <name=a,b,c>', 'a setting and the values to try; repeatable', collect);
  withRunOptions(base)
    .addOption(keepFailedOption)
    .option('--dry-run', 'check all combinations, show the estimated time and exit')
    .addOption(outOption)
    .addOption(reportsOption)
    .action(async (name, stackArg, _options, command) => {
      const options = command.optsWithGlobals();
      const scenario = await scenarioFrom(name, context.cwd);
      // LAB_STACK is only a default, so unlike --stack it does not conflict with a stack given as an
      // argument.
      const stackFlag = command.getOptionValueSource('stack') === 'cli' ? options.stack : undefined;
      const stack = oneStack(stackArg, stackFlag) ?? options.stack;
      const repeat = repeatOf(options.repeat);
      const seed = seedOf(options.seed, repeat) ?? randomInt(2 ** 32);
      const { spec, givenSettings } = await sweepLab(context, { ...options, stack });
      const cells = cellsOf(spec.stack, givenSettings, axesOf(spec.stack, options.set ?? []));
      for (const { settings } of cells) ensureSuited(scenario, { ...spec, settings });
      for (const { settings } of cells) ensureProviderSupports(spec.provider, spec.stack, settings);
      await ensureNameIsFree(spec);

      const results = resolve(context.cwd, options.out);
      const note = printNote.bind(undefined, context);
      const earlier = await earlierRuns(results);
      const runs = cells.length * repeat;
      const jobs = await jobsOf(context, options, spec, runs);
      const { seconds, basis } = estimateTotal(context, spec, scenario.name, cells, repeat, earlier);
      const size = `${counted(cells.length, 'combination')}, ${counted(runs, 'run')}`;
      const cost = `${size}${jobs === 1 ? '' : `, ${jobs} at a time`}: about ${formatDuration(seconds / jobs)} (estimated from ${basis})`;
      if (options.dryRun === true) {
        printResult(context, options, { combinations: cells.map((cell) => cell.at), repeat, cost }, cost);
        return;
      }
      note(cost);

      const folder = join(results, newSweepFolder(spec.stack.name, scenario.name));
      // Records are stored in the order of the combinations, not in the order in which the runs end.
      const finished = new Array<RunRecord | undefined>(runs);
      const records = (): RunRecord[] => finished.filter((record) => record !== undefined);
      let reportWritten = Promise.resolve();
      const workOf = (runner: Runner): SweepWork => ({
        cells,
        repeat,
        seed,
        jobs,
        labKeyOf: (cell) => labKeyOf(spec, cell),
        run: async (cell, timing, progress) => {
          const record = await runUnattended(
            { ...spec, settings: cell.settings, isTemporary: options.keepFailed !== true },
            scenario,
            { outDirectory: folder, repeat: timing, progress, signal: context.signal },
            runner,
          );
          finished[cells.indexOf(cell) * repeat + timing.run - 1] = record;
          await (reportWritten = reportWritten.then(() =>
            writeSweepReports(context, results, folder, records(), runs),
          ));
          return record;
        },
        shouldKeepLab: options.keepFailed === true ? isWorthKeeping : undefined,
        removeLab: ({ settings }, progress) => runner.remove({ ...spec, settings }, progress),
      });
      try {
        await withProgress(context, options, async (progress) => {
          const view = progressOfRuns(context, options, { runs, jobs }, progress);
          await prepareHost(context, spec, progress);
          await openStore(folder).makeReady();
          const place = { home: spec.home, inWorkers: jobs > 1, keepsClusters: false, view };
          const isKept = await withRunner(context, place, (runner) =>
            runSweep(workOf(runner), view, context.signal),
          );
          if (isKept && options.quiet !== true) note(keptClusterHelp(spec));
        });
      } finally {
        if (records().length > 0) printSweep(context, options, folder, records(), runs);
        const saved = records().map((record) => ({ record, directory: join(folder, record.id) }));
        if (options.reports !== undefined)
          await writeReports(context, options, saved, runs - saved.length, folder);
        await updateHomePage(context, results);
      }
      context.exitWith(exitCodeOf(records()));
    });
}

function labKeyOf(spec: LabSpec, { settings }: Cell): string {
  return JSON.stringify(frozenSettingsOf({ ...spec, settings }));
}

/** Returns the runs of a results folder, and of the sweeps in it. */
async function earlierRuns(results: string): Promise<RunSummary[]> {
  const folders = [results, ...(await sweepsIn(results)).map((name) => join(results, name))];
  const stores = await Promise.all(folders.map((folder) => openStore(folder).read()));
  return stores.flatMap(({ runs }) => runs);
}

/**
 * Estimates the total time of all runs if they run one at a time. `basis` names the source of the estimate.
 */
function estimateTotal(
  { env }: CliContext,
  spec: LabSpec,
  scenario: string,
  cells: readonly Cell[],
  repeat: number,
  earlier: readonly RunSummary[],
): { seconds: number; basis: string } {
  const { stack } = spec;
  const known = {
    durations: durationsOf({ cache: cacheFolder(env) }),
    isVirtual: false,
    runs: earlier,
    isFrozen: () => false,
  };
  const estimates = cells.map(({ settings }) =>
    estimateOf({ stack: stack.name, label: null, scenario, all: settings }, known),
  );
  const labCount = new Set(cells.map((cell) => labKeyOf(spec, cell))).size;
  const provisionSeconds = estimates[0]?.provisionSeconds ?? 0;
  return {
    seconds: labCount * provisionSeconds + repeat * sum(estimates.map(({ runSeconds }) => runSeconds)),
    basis: [...new Set(estimates.map(({ from }) => from))].join('; '),
  };
}

/**
 * Returns the spec of the sweep's lab. It uses lab.yaml, but has its own name so that the user's other labs
 * are not touched.
 */
async function sweepLab(
  context: CliContext,
  options: GlobalOptions & ClusterOptions & { maxStall?: string | undefined },
): ReturnType<typeof labRequest> {
  const { edition, client, load } = options;
  const known =
    options.stack === undefined
      ? (await labRequest(context, options, { edition })).spec
      : await stackFrom(options.stack, context);
  const stack = known.ownStack?.file ?? known.stack.name;
  const name = options.name ?? `sweep-${known.stack.name}`.slice(0, 31);
  return await labRequest(context, { ...options, name }, { stack, edition, client, load });
}

/** @throws HostError if there is a lab with this name, which the sweep would remove */
async function ensureNameIsFree({ home, name }: LabSpec): Promise<void> {
  const taken = (await listLabs(home)).some((lab) => lab.description.name === name);
  if (taken)
    throw new HostError(
      `there is already a cluster called ${name}, and the sweep would remove it`,
      `remove it with 'lab down ${name} --purge', or choose another name for the sweep with --name`,
    );
}
