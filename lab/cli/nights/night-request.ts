import { resolve } from 'node:path';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { bestProvider, type ProviderChoice } from '../../machines/host/candidates.ts';
import { labsHome } from '../../run/cluster/lab-folder.ts';
import { checkedUrl, defaultNight, nightlyFile, readNightConfig } from '../../campaigns/nightly/config.ts';
import { durationSeconds, campaignLimits } from '../../util/time/duration.ts';
import { parseShard } from '../../campaigns/nightly/shard.ts';
import type { LabTime, Provider } from '../../provider.ts';
import { vagrantCandidates } from '../labs/candidates.ts';
import { providerSettings, readConfig, askedProvider } from '../labs/config.ts';
import { readProjectConfig } from '../labs/project-config.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { clientAndLoadSettings, assignments, defaultOut, maxStallOf, repeatOf, seedOf } from '../options.ts';
import { stacks } from '../registry/stacks.ts';
import { openProvider } from '../registry/providers.ts';
import { scenarios } from '../registry/scenarios.ts';
import type { NightOptions } from './night-options.ts';
import type { NewNight } from '../../campaigns/nightly/prepare-night.ts';
import type { Scenario } from '../../scenario.ts';
import { isPath } from '../load/is-path.ts';
import { loadScenario } from '../load/own-scenario.ts';
import { stackFrom, type ChosenStack } from '../load/own-stack.ts';
import { ensureFilesTrusted, ensureTrusted } from '../load/trusted-file.ts';
import type { Night } from '../../results/nights/night.ts';
import { defaultStackOf, stackOfVariant, stacksLine } from './default-stack.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';

/** The settings of a night, merged from the command line, the environment and nightly.yaml. */
export interface NightRequest extends Omit<NewNight, 'mayRunInVirtualTime'> {
  /** Absolute path of the results folder. */
  out: string;
  budgetSeconds: number | undefined;
  notifyUrl: string | undefined;
}

/** @throws UsageError that names the invalid option, or the invalid line of nightly.yaml */
export async function nightRequest(
  context: Pick<CliContext, 'cwd'>,
  options: NightOptions,
): Promise<NightRequest> {
  const loadedConfig = (await readNightConfig(context.cwd, options.config)) ?? defaultNight;
  const { config, lineOf } = loadedConfig;
  const budget = options.budget ?? config.budget;
  const budgetSource = options.budget === undefined ? `${lineOf(['budget'])}: budget` : '--budget';
  return {
    loadedConfig,
    choice: {
      stacks: listOf(options.stacks, '--stacks'),
      scenarios: listOf(options.scenarios, '--scenarios'),
      set: { ...assignments(options.set ?? []), ...clientAndLoadSettings(options) },
      repeats: options.repeat === undefined ? undefined : repeatOf(options.repeat),
    },
    out: resolve(context.cwd, options.out ?? config.out ?? defaultOut),
    seed: seedOf(options.seed, 1) ?? config.seed,
    maxStallSeconds: maxStallOf(options.maxStall) ?? config.maxStall,
    budgetSeconds: budget === undefined ? undefined : durationSeconds(budget, budgetSource, campaignLimits),
    shard: options.shard === undefined ? null : parseShard(options.shard),
    notifyUrl: options.notify === undefined ? config.notify : checkedUrl(options.notify, '--notify'),
  };
}

function listOf(text: string | undefined, flag: string): string[] | undefined {
  if (text === undefined) return undefined;
  const names = text.split(',').map((name) => name.trim());
  if (names.some((name) => name === ''))
    throw new UsageError(
      `${flag}: ${inQuotes(text)} has an empty name`,
      'separate names with one comma, e.g. a,b',
    );
  return [...new Set(names)];
}

/**
 * Opens the provider named by `--provider`, LAB_PROVIDER, nightly.yaml or lab.yaml, or else that of the night's
 * Vagrant project, or the best one on this host.
 * `time` is undefined if it is not known whether the machines will run in virtual time.
 */
export async function nightProvider(
  context: CliContext,
  options: GlobalOptions,
  fromNightlyYaml: string | undefined,
  project?: VagrantProject,
): Promise<{ provider: Provider; choice: ProviderChoice; time: LabTime | undefined }> {
  const labConfig = await readConfig(context.cwd);
  const ofProject = project && (await readProjectConfig(project.file, context.cwd));
  const choice =
    askedProvider(options, context.env, {}) ??
    (fromNightlyYaml === undefined ? undefined : { name: fromNightlyYaml, why: `from ${nightlyFile}` }) ??
    askedProvider(options, context.env, ofProject ?? labConfig) ??
    (project && (await providerOfProject(project, context))) ??
    bestProvider(await vagrantCandidates(context.env));
  // Choose virtual or real time once, so that the night's new and existing clusters all use the same kind of
  // time.
  const time =
    options.time ??
    (choice.name === 'qemu'
      ? await (await import('../../providers/qemu/choose-accelerator.ts')).expectedTime()
      : undefined);
  const provider = await openProvider(choice.name, {
    home: labsHome(context.cwd),
    time,
    ...providerSettings(labConfig),
  });
  return { provider, choice, time };
}

async function providerOfProject(project: VagrantProject, { signal }: CliContext): Promise<ProviderChoice> {
  return (await (await import('../../own-vagrant/provider.ts')).providerOfProject(project, undefined, signal))
    .choice;
}

/**
 * Loads the user's own stack and scenario files that nightly.yaml, lab.yaml or the command line refer to.
 * @param file path of the night's configuration file
 * @throws UsageError if a file cannot be loaded
 */
export async function loadUserFiles(request: NightRequest, context: CliContext, file = nightlyFile) {
  const { cwd } = context;
  const { loadedConfig, choice } = request;
  const { config } = loadedConfig;
  for (const each of [config, ...(config.stacks ?? [])])
    if (typeof each !== 'string') ensureFilesTrusted(resolve(cwd, file), each.settings);
  const own = { stacks: new Map<string, ChosenStack>(), scenarios: new Map<string, Scenario>() };

  const stackName = async (text: string, namedIn?: string): Promise<string> => {
    if (!isPath(text)) return text;
    const path = resolve(cwd, text);
    const chosen = own.stacks.get(path) ?? (await stackFrom(text, context, namedIn));
    own.stacks.set(path, chosen);
    return chosen.stack.name;
  };
  const scenarioName = async (text: string, namedIn?: string): Promise<string> => {
    if (!isPath(text)) return text;
    const path = resolve(cwd, text);
    if (namedIn !== undefined)
      ensureTrusted(resolve(cwd, namedIn), text, `if you trust it, name it on the command line: ${text}`);
    const scenario = own.scenarios.get(path) ?? (await loadScenario(path));
    own.scenarios.set(path, scenario);
    return scenario.name;
  };

  const chosen = {
    stacks: choice.stacks && (await mapInSequence(choice.stacks, stackName)),
    scenarios: choice.scenarios && (await mapInSequence(choice.scenarios, scenarioName)),
  };
  const namesFromFile = (names: readonly string[]): Promise<string[]> =>
    mapInSequence(names, (each) => scenarioName(each, file));
  const entries = await mapInSequence(config.stacks ?? [], async (entry) => {
    if (typeof entry === 'string') return await stackName(entry, file);
    const stack = await stackName(entry.stack, file);
    return { ...entry, stack, scenarios: entry.scenarios && (await namesFromFile(entry.scenarios)) };
  });
  // Without a top-level `scenarios:`, list the built-in ones, so that one stack's scenario files do not run
  // on every stack.
  const listed =
    config.scenarios ?? (own.scenarios.size === 0 ? undefined : scenarios.map(({ name }) => name));
  const configWithNames = {
    ...config,
    stacks: config.stacks && entries,
    scenarios: listed && (await namesFromFile(listed)),
  };
  const inFile = configWithNames.stacks?.map((each) => (typeof each === 'string' ? each : each.stack));
  const named = chosen.stacks ?? inFile;
  const labConfig = await readConfig(cwd);
  const defaultStack = await defaultStackOf(context, labConfig, named, own.stacks);
  const isOnlyDefault =
    defaultStack !== undefined && (named ?? []).every((each) => stackOfVariant(each) === defaultStack.name);
  const namedIn = chosen.stacks === undefined ? inFile && file : '--stacks';
  // A project has its settings even if lab.yaml names no stack.
  const hasProject = [...own.stacks.values()].some(({ stack }) => stack.project !== undefined);
  const toDescribe = hasProject && defaultStack === undefined ? { ...labConfig, settings: {} } : labConfig;
  return {
    describeStacks: ({ cells }: Night) => stacksLine(cells, namedIn, toDescribe, defaultStack),
    /** The request, with the paths of stack and scenario files replaced by their names. */
    request: {
      ...request,
      loadedConfig: { ...loadedConfig, config: configWithNames, defaultStack },
      maxStallSeconds: request.maxStallSeconds ?? (isOnlyDefault ? labConfig.maxStall : undefined),
      choice: { ...choice, ...chosen },
    },
    stacks: [...stacks, ...[...own.stacks.values()].map(({ stack }) => stack)],
    scenarios: [...scenarios, ...own.scenarios.values()],
    ownStacks: new Map([...own.stacks.values()].map(({ stack, ownStack }) => [stack.name, ownStack])),
  };
}

/**
 * Maps one item at a time. In parallel, a file that is listed twice would be loaded twice, as two separate
 * stacks.
 */
async function mapInSequence<T, Result>(
  list: readonly T[],
  change: (each: T) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (const each of list) results.push(await change(each));
  return results;
}
