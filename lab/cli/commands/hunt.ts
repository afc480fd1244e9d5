import { dirname, join, relative, resolve } from 'node:path';
import { huntHtml, huntText } from '../../../reports/hunt/document.ts';
import { huntJunit } from '../../../reports/hunt/junit.ts';
import { headlineOf } from '../../../reports/hunt/words.ts';
import { newSearch, possibleActions } from '../../campaigns/hunt/new-search.ts';
import { remediesFor } from '../../campaigns/hunt/findings.ts';
import { scenariosExpectedToFail } from '../../campaigns/hunt/openings.ts';
import { parseShard } from '../../campaigns/nightly/shard.ts';
import { huntVerdict, type Violation, type Hunt } from '../../results/hunts/hunt.ts';
import { stopAtEditsFirst } from '../../run/cluster/hand-edits/guard.ts';
import { down } from '../../run/cluster/life-cycle.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import { concealedAssignment } from '../../stack/settings.ts';
import { durationSeconds, campaignLimits } from '../../util/time/duration.ts';
import { HostError, UsageError, exitCode } from '../../util/errors.ts';
import { replaceFile } from '../../util/files/files.ts';
import { holdLock } from '../../util/files/file-lock.ts';
import type { CliContext, Examples, GlobalOptions, Subcommand } from '../program.ts';
import { clusterHash, ensureSameHunt, mergeShards } from '../../campaigns/hunt/same-hunt.ts';
import {
  latestHuntFolder,
  newHuntFolder,
  readHunt,
  saveHunt,
  writeFindings,
} from '../../campaigns/hunt/hunt-folder.ts';
import { runHunt, type HuntContext } from '../../campaigns/hunt/run-hunt.ts';
import { isRunning, prepareHost } from '../labs/ready-host.ts';
import { labRequest } from '../labs/request.ts';
import {
  choiceOf,
  countOf,
  jobsOption,
  oneStack,
  outOption,
  sameStackOption,
  setOption,
  stackArgument,
} from '../options.ts';
import { printResult, printNote } from '../output.ts';
import { progressOf } from '../terminal/progress.ts';
import { loadScenario } from '../load/own-scenario.ts';
import { auditStack } from '../load/built-in-files.ts';
import { jobsOf, withRunner } from '../workers/runner.ts';
import type { Runner } from '../../campaigns/workers/runner.ts';
import { progressOfRuns } from '../workers/view.ts';
import { withHomeLink } from '../../store/home-link.ts';
import { updateHomePage } from '../results/home-page.ts';

export const examples: Examples = [
  ['lab hunt ./my-cluster --for 4h', 'search your own cluster'],
  ['lab hunt heartbeat-sarge --faults port-cut,power-off --tries 8', 'a short hunt'],
  ['lab hunt --resume --for 8h', 'continue the latest hunt, up to 8 hours in all'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(
      'Search for sequences of faults that lose data or interrupt the service. Each finding is saved as a short scenario that reproduces it.',
    )
    .addArgument(stackArgument)
    .addOption(sameStackOption)
    .addOption(setOption)
    .option(
      '--for <time>',
      'search this long, e.g. 4h; reducing the findings takes extra time (default: 1h, or no limit with --tries)',
    )
    .option('--tries <n>', 'stop searching after this many tries')
    .option('--faults <names>', 'comma-separated list of the faults to use')
    .option('--seed <n>', 'the same seed, --tries and --jobs give the same hunt')
    .option('--random', 'choose every try at random, instead of the most promising one')
    .option('--no-shrink', 'do not reduce the findings to their fewest steps; --resume does it later')
    .option(
      '--remedy <name=value...>',
      'run the findings again with these settings (default: those known to help)',
    )
    .option('--no-remedy', 'do not run the findings with other settings')
    .option('--shard <i/n>', 'search only part i of n, e.g. 1/3')
    .option('--resume [folder]', 'continue a hunt (default: the latest)')
    .option('--merge <folders...>', 'merge the shards of a hunt into one report')
    .addOption(jobsOption)
    .option('--max-stall <time>', 'also report longer stalls (default: no limit)')
    .addOption(outOption)
    .action(async (stackArg, _options, command) => {
      const options = command.optsWithGlobals();
      if (options.merge === undefined) await search(context, options, stackArg);
      else await merge(context, options, options.merge);
    });
}

type HuntOptions = GlobalOptions & {
  out: string;
  stack?: string;
  set?: string[];
  for?: string;
  tries?: string;
  faults?: string;
  seed?: string;
  random?: true;
  shrink: boolean;
  remedy?: string[] | false;
  shard?: string;
  resume?: string | true;
  jobs?: number;
  maxStall?: string;
};

async function merge(context: CliContext, options: HuntOptions, folders: readonly string[]): Promise<void> {
  const shards = await Promise.all(folders.map((each) => readHunt(resolve(context.cwd, each))));
  const hunt = mergeShards(shards);
  await finish(context, options, await newHuntFolder(resolve(context.cwd, options.out), hunt), hunt);
}

async function search(
  context: CliContext,
  options: HuntOptions,
  stackArg: string | undefined,
): Promise<void> {
  ensureVirtualTime(options);
  const plan = await planHunt(context, options, stackArg);
  const { hunt, spec, resumedFolder } = plan;
  // Check the settings of --remedy before the search begins.
  if (Array.isArray(options.remedy)) await plan.remedySpec(options.remedy);
  if (options.quiet !== true)
    printNote(
      context,
      `hunting on ${spec.stack.name} with seed ${hunt.seed}, in virtual time so that findings are reproducible`,
    );
  const progress = progressOf(context, options);
  await stopAtEditsFirst(spec, context.signal);
  await prepareHost(context, spec, progress);
  // The hunt begins with the scenarios in which the audit expects harm.
  if (resumedFolder === undefined) hunt.suspects = scenariosExpectedToFail(await auditStack(spec, context));
  const folder = resumedFolder ?? (await newHuntFolder(resolve(context.cwd, options.out), hunt));
  await using _lock = await holdLock(join(folder, 'lock'), 'hunting', { what: folder });
  await saveHunt(folder, hunt);
  const isTemporary = !(await isRunning(spec)); // If the hunt starts the cluster, it also stops it.
  await using cleanup = new AsyncDisposableStack();
  if (isTemporary) cleanup.defer(() => down(spec, { purge: false }));
  await runTries(context, options, { ...plan, folder, isTemporary }, progress);
}

function ensureVirtualTime({ time, provider = 'qemu' }: HuntOptions): void {
  if (time === 'real' || provider !== 'qemu')
    throw new UsageError(
      'a hunt needs provider qemu and virtual time, so that its findings are reproducible',
      'leave out --provider and --time, and unset LAB_PROVIDER and LAB_TIME',
    );
  if (process.platform !== 'linux' || process.arch !== 'x64')
    throw new HostError(
      'a hunt needs virtual time, which needs Linux on x86-64',
      "on this host, 'lab nightly' runs the built-in scenarios",
    );
}

interface HuntPlan {
  hunt: Hunt;
  spec: LabSpec;
  jobs: number;
  resumedFolder: string | undefined;
  /** Returns a second cluster that also has these settings. */
  remedySpec: (set: string[]) => Promise<LabSpec>;
}

/** Combines the command line with the hunt that it resumes, if there is one. */
async function planHunt(
  context: CliContext,
  options: HuntOptions,
  stackArg: string | undefined,
): Promise<HuntPlan> {
  const limit = limitOf(options);
  const resumedFolder = await folderToResume(context, options);
  const stored = resumedFolder === undefined ? undefined : await readHunt(resumedFolder);
  const asked = clusterAskedFor(context, options, stackArg, stored);
  const requestLab = (set: string[], name = asked.name) => {
    const labOptions = {
      ...options,
      provider: 'qemu',
      time: 'virtual' as const,
      maxStall: asked.maxStall,
      ...(name !== undefined && { name }),
    };
    return labRequest(context, labOptions, { stack: asked.stack, set });
  };
  const { spec, inherited: settingsOfRunningLab } = await requestLab(asked.set);
  // More parallel tries would change the choices of a resumed hunt.
  const jobs = await jobsOf(context, options, spec, stored?.lag ?? limit.tries ?? Infinity);
  const hunt: Hunt = {
    ...newSearch(spec, jobs),
    ...stored,
    stack: spec.ownStack?.file ?? spec.stack.name,
    name: spec.name,
    set: [...asked.set, ...settingsOfRunningLab],
    cluster: clusterHash(spec),
    maxStall: asked.maxStall,
    ...choicesOf(options, spec),
    ...(Object.keys(limit).length > 0 && { limit }),
  };
  if (stored !== undefined) ensureSameHunt(stored, hunt);
  const remedySpec = async (set: string[]): Promise<LabSpec> => {
    const nameOf = (each: string): string => each.replace(/=.*/, '');
    const others = hunt.set.filter((each) => !set.map(nameOf).includes(nameOf(each)));
    return (await requestLab([...others, ...set], `${spec.name.slice(0, 23)}-remedy`)).spec;
  };
  return { hunt, spec, jobs, resumedFolder, remedySpec };
}

function limitOf(options: HuntOptions): Hunt['limit'] {
  return {
    ...(options.tries !== undefined && { tries: countOf('--tries', options.tries, 1, 100_000) }),
    ...(options.for !== undefined && { seconds: durationSeconds(options.for, '--for', campaignLimits) }),
  };
}

async function folderToResume(
  { cwd }: CliContext,
  { resume, out }: HuntOptions,
): Promise<string | undefined> {
  if (resume === true) return await latestHuntFolder(resolve(cwd, out));
  return resume && resolve(cwd, resume);
}

function clusterAskedFor(
  context: CliContext,
  options: HuntOptions,
  stackArg: string | undefined,
  stored: Partial<Hunt> = {},
) {
  return {
    stack: oneStack(stackArg, options.stack) ?? stored.stack ?? context.env['LAB_STACK'],
    set: (options.set ?? stored.set ?? []).map(concealedAssignment),
    maxStall: options.maxStall ?? stored.maxStall,
    name: options.name ?? stored.name,
  };
}

/** Returns what the command line says about how the tries are chosen. */
function choicesOf({ seed, faults, shard, random }: HuntOptions, spec: LabSpec) {
  return {
    ...(seed !== undefined && { seed: countOf('--seed', seed, 0) }),
    ...(faults !== undefined && { actions: chosenActions(spec, faults) }),
    ...(shard !== undefined && { shard: parseShard(shard) }),
    ...(random && { isRandom: true }),
  };
}

/** Runs the hunt. It writes its reports even if it is interrupted. */
async function runTries(
  context: CliContext,
  options: HuntOptions,
  { hunt, spec, jobs, remedySpec, folder, isTemporary }: HuntPlan & { folder: string; isTemporary: boolean },
  progress: ReturnType<typeof progressOf>,
): Promise<void> {
  const { remedy, shrink } = options;
  const view = progressOfRuns(context, options, { runs: Infinity, jobs }, progress);
  const remedyFor = async (harms: Violation[], runner: Runner): ReturnType<HuntContext['remedyFor']> => {
    const set = remedy === false ? [] : (remedy ?? remediesFor(spec.stack, spec.settings, harms));
    const setting = set.map(concealedAssignment).join(' and ');
    return set.length === 0 ? undefined : { spec: await remedySpec(set), runner, setting };
  };
  const place = { home: spec.home, inWorkers: true };
  // Keep the snapshot of the cluster for later commands, but not the snapshots that are made to test
  // remedies.
  await withRunner(context, { ...place, keepsClusters: true }, (runner) =>
    withRunner(context, { ...place, keepsClusters: false }, (remedyRunner) =>
      runHunt(hunt, {
        folder,
        jobs,
        shrinks: shrink,
        cluster: { spec: { ...spec, isTemporary }, runner },
        remedyFor: (harms) => remedyFor(harms, remedyRunner),
        loadScenario,
        headlineOf,
        progress: view,
        signal: context.signal,
      }).finally(() => {
        view.end();
        progress.end();
        return finish(context, options, folder, hunt);
      }),
    ),
  );
}

function chosenActions(spec: LabSpec, names: string): string[] {
  const all = possibleActions(spec);
  const chosen = names.split(',').map((each) => choiceOf(all, each.trim(), 'this hunt cannot use the fault'));
  return [...new Set([...chosen, 'heal'])];
}

async function finish(
  context: CliContext,
  options: GlobalOptions,
  folder: string,
  hunt: Hunt,
): Promise<void> {
  await saveHunt(folder, hunt);
  await writeFindings(folder, hunt, headlineOf);
  await replaceFile(join(folder, 'report.html'), withHomeLink(huntHtml(hunt), folder));
  await replaceFile(join(folder, 'junit.xml'), huntJunit(hunt));
  await updateHomePage(context, folder);
  const paths = { folder: relative(context.cwd, folder), results: relative(context.cwd, dirname(folder)) };
  const text = huntText(hunt, paths, Math.min(context.stdout.columns ?? 110, 110));
  printResult(context, options, { ...hunt, runs: undefined, verdict: huntVerdict(hunt), folder }, text);
  context.exitWith(exitCode[huntVerdict(hunt)]);
}
