import { join, resolve } from 'node:path';
import { UsageError } from '../../util/errors.ts';
import type { RunRecord } from '../../results/record.ts';
import type { CliContext, Examples, GlobalOptions, Subcommand } from '../program.ts';
import {
  currentEditionOption,
  keepFailedOption,
  maxStallOf,
  oneStack,
  outOption,
  repeatOf,
  reportsOption,
  seedOf,
  setOption,
  stackOption,
  withRunOptions,
} from '../options.ts';
import { print, printNote } from '../output.ts';
import { selectScenarios, ensureSuited, type ScenarioSelection } from '../load/own-scenario.ts';
import { exitCodeOf, printRuns } from '../results/print-run.ts';
import { failedBatches, repeatCommand, type Batch } from '../results/failed-runs.ts';
import { writeReports } from '../results/run-reports.ts';
import { withProgress } from '../terminal/progress.ts';
import { labOrProjectRequest, type ClusterOptions } from '../labs/request.ts';
import { scenarios } from '../registry/scenarios.ts';
import { checkOwn } from '../load/check-own.ts';
import { runBatch } from '../scenarios/run-batch.ts';
import { whyUnsuited } from '../../scenario.ts';
import type { AnySpec } from '../../run/cluster/spec.ts';
import { updateHomePage } from '../results/home-page.ts';

export const examples: Examples = [
  ['lab scenario hard-halt --stack heartbeat-sarge', 'start here'],
  ['lab scenario hard-halt --stack ./my-cluster', 'on a twin of your own cluster'],
  ['lab scenario hard-halt --stack ./Vagrantfile --on each', 'on every server of your Vagrant project'],
  ['lab scenario hard-halt --set deadtime=5 --repeat 5', 'median and worst of five runs'],
  ['lab scenario hard-halt --max-stall 30', 'fail if a client waits for more than 30 s'],
  ['lab scenario hard-halt --load stream', 'while the clients write large files'],
  ["lab scenario 'kill-*'", 'all that apply to the cluster'],
  ['lab scenario hard-halt --repeat 20 --keep-failed', 'run until it fails, then look at the cluster'],
  ['lab scenario --failed', 'repeat what failed last time'],
  ["lab scenario 'kill-*' --reports ci-reports", 'also as JUnit, Markdown and CSV, for CI'],
  ['lab scenario ./my-scenario.ts', 'your own scenario, see docs/guides/extending.md'],
  ['lab scenario ./my-scenario.ts --check', 'is the file correct?'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  const base = subcommand
    .description('Run failure scenarios. Each one starts from a healthy cluster and ends with a verdict.')
    .argument('[scenario...]', 'names (see: lab list scenarios), patterns, or files with your own scenarios')
    .addOption(stackOption)
    .addOption(currentEditionOption)
    .addOption(setOption);
  withRunOptions(base)
    .option(
      '--on <server>',
      'in a Vagrant project: break this server, or each in turn (default: the active one)',
    )
    .option('--failed', 'repeat the newest runs that did not pass, with the same settings and timing')
    .option('--dry-run, --check', 'validate your scenario or stack files without starting anything')
    .option('--keep', 'leave the cluster running afterwards')
    .addOption(keepFailedOption)
    .option('--pcap', 'also save all network traffic')
    .addOption(outOption)
    .addOption(reportsOption)
    .action(async (names, _options, command) => {
      const options = command.optsWithGlobals();
      const repeat = repeatOf(options.repeat);
      if (options.check === true) {
        // These throw if a value is invalid.
        seedOf(options.seed, repeat);
        maxStallOf(options.maxStall);
        await checkOwn(context, options, names);
        return;
      }
      const conflictingOption = (['edition', 'set', 'seed', 'client', 'load', 'on'] as const).find(
        (name) => command.getOptionValueSource(name) === 'cli',
      );
      if (options.failed === true && conflictingOption !== undefined)
        throw new UsageError(
          `--${conflictingOption} cannot be used with --failed, which repeats runs as they were`,
          'name the scenario instead of --failed to change something',
        );
      if (options.failed !== true && names.length === 0)
        throw new UsageError(
          'no scenario given',
          "e.g. 'lab scenario hard-halt --stack heartbeat-sarge'; see 'lab list scenarios'",
        );
      const selection =
        names.length === 0
          ? { named: [...scenarios], matched: [], stack: undefined }
          : await selectScenarios(names, context.cwd);
      // LAB_STACK is only a default, so unlike --stack it does not conflict with a stack among the arguments.
      const stackFlag = command.getOptionValueSource('stack') === 'cli' ? options.stack : undefined;
      const stack = oneStack(selection.stack, stackFlag) ?? options.stack;
      const filter = { scenarios: [...selection.named, ...selection.matched], onlyThese: names.length > 0 };
      const { batches, skipped } =
        options.failed === true
          ? await failedBatches(context, options, { ...filter, out: options.out, stack, repeat })
          : { batches: [await planBatch(context, { ...options, stack }, selection, repeat)], skipped: 0 };
      const planned = batches.flatMap(({ runs }) => runs.flatMap(({ repeats }) => repeats)).length;
      const isSingleRun = planned === 1;
      const project = batches[0]?.spec.stack.project?.file;
      const records: RunRecord[] = [];
      try {
        await withProgress(context, options, async (progress) => {
          for (const [i, batch] of batches.entries()) {
            const keep = options.keep === true && i === batches.length - 1;
            if (await runBatch(context, { ...options, keep, isSingleRun }, batch, records, progress)) break;
          }
        });
      } finally {
        const results = resolve(context.cwd, options.out);
        const savedRuns = records.map((record) => ({ record, directory: join(results, record.id) }));
        await writeReports(context, options, savedRuns, skipped + Math.max(0, planned - records.length));
        printRuns(context, options, records, { asRepeats: repeat > 1 });
        await updateHomePage(context, results);
      }
      if (options.json !== true) {
        const scope = [names.join(', '), stack].filter(Boolean).join(' on ');
        const allPassed = `nothing to repeat: the newest runs ${scope && `of ${scope} `}in ${options.out} passed`;
        if (records.length === 0) print(context, skipped > 0 ? 'nothing was repeated' : allPassed);
        if (records.length > 1 && batches.flatMap(({ runs }) => runs).length > 1)
          print(context, tally(records));
        if (records.some(({ verdict }) => verdict !== 'pass'))
          print(context, `Repeat:  ${repeatCommand(names, { ...options, stack, project }, context.env)}`);
      }
      // Count a run that --failed could not repeat as unknown, because it might still fail.
      context.exitWith(exitCodeOf(records, skipped));
    });
}

async function planBatch(
  context: CliContext,
  options: GlobalOptions & ClusterOptions & Partial<Record<'seed' | 'maxStall' | 'on', string | undefined>>,
  selection: ScenarioSelection,
  repeat: number,
): Promise<Batch> {
  const seed = seedOf(options.seed, repeat);
  const request = await labOrProjectRequest(context, options, options);
  const spec = withVictim(request.spec, options.on);
  for (const scenario of selection.named) ensureSuited(scenario, spec);
  const chosen = [...selection.named];
  // Skip scenarios that only matched a pattern and do not apply to this stack.
  for (const scenario of selection.matched) {
    const why = whyUnsuited(scenario, spec);
    if (why === undefined) chosen.push(scenario);
    else printNote(context, `note: ${scenario.name} is skipped: ${why}`);
  }
  if (chosen.length === 0)
    throw new UsageError(`none of these scenarios applies to ${spec.stack.name}`, "see 'lab list scenarios'");
  const repeats = Array.from({ length: repeat }, (_, i) =>
    seed === undefined ? undefined : { seed, run: i + 1, of: repeat },
  );
  return { ...request, spec, runs: chosen.map((scenario) => ({ scenario, repeats })) };
}

function withVictim(spec: AnySpec, on: string | undefined): AnySpec {
  if (on === undefined) return spec;
  if (spec.stack.project !== undefined) return { ...spec, settings: { ...spec.settings, on } };
  throw new UsageError(
    `--on is for Vagrant projects; the scenarios of ${spec.stack.name} choose their server themselves`,
    'standby-loss breaks the standby, and steps in YAML can name any server',
  );
}

function tally(records: readonly RunRecord[]): string {
  const count = (verdict: RunRecord['verdict']): string =>
    `${records.filter((record) => record.verdict === verdict).length} ${verdict}`;
  return `${records.length} runs: ${count('pass')}, ${count('fail')}, ${count('unknown')}`;
}
