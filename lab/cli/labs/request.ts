import { basename, join } from 'node:path';
import { UsageError } from '../../util/errors.ts';
import { bestProvider, type ProviderChoice } from '../../machines/host/candidates.ts';
import { vagrantCandidates } from './candidates.ts';
import type { DescribedLab } from './existing-lab.ts';
import { checkedName } from './lab-name.ts';
import { listLabs, providerOfLab } from './known-labs.ts';
import {
  descriptionFile,
  isFromOlderVersion,
  labsHome,
  type KnownLab,
  type LabDescription,
} from '../../run/cluster/lab-folder.ts';
import { blueprintOf, editions, ensureEditionRuns } from '../../stack/editions.ts';
import type { Edition } from '../../stack/plans/plan.ts';
import type { AnySpec, LabSpec } from '../../run/cluster/spec.ts';
import { allSettingsOf, isPerRun, spelledAsSettings } from '../../stack/application-settings.ts';
import { checkedSettings, resolveSettings } from '../../stack/settings.ts';
import type { Blueprint, Settings } from '../../stack.ts';
import { configFile, providerSettings, readConfig, askedProvider, type LabConfig } from './config.ts';
import { configFor } from './project-config.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import {
  clientAndLoadSettings,
  assignments,
  choiceOf,
  maxStallOf,
  type ApplicationOptions,
} from '../options.ts';
import { stackNamed } from '../registry/stacks.ts';
import { openProvider } from '../registry/providers.ts';
import { builtStack, stackAt, stackFrom, type ChosenStack } from '../load/own-stack.ts';
import { ensureFilesTrusted, ensureTrusted } from '../load/trusted-file.ts';

/** Options that choose the stack and its settings. */
export interface ClusterOptions extends ApplicationOptions {
  /**
   * Settings of a run that is being repeated. They override lab.yaml and `recommended=on`; unknown settings
   * are ignored.
   */
  recorded?: LabDescription['settings'];
  stack?: string | undefined;
  edition?: string | undefined;
  set?: string[] | undefined;
}

export interface PlanRequest {
  blueprint: Blueprint;
  settings: Settings;
}

export interface ClusterRequest extends ChosenStack {
  settings: Settings;
}

interface Given {
  /** Only the settings that the user gave, without defaults. */
  givenSettings: Readonly<Record<string, unknown>>;
}

export interface RequestedLab<Spec extends AnySpec = LabSpec> {
  spec: Spec;
  provider: ProviderChoice;
}

/**
 * Returns stack and settings from the command line, the environment and lab.yaml, in this order of precedence.
 * @throws UsageError for an invalid value or an unknown name
 */
export async function clusterRequest(context: CliContext, asked: ClusterOptions): Promise<ClusterRequest> {
  const config = await readConfig(context.cwd);
  const chosen = await chosenStack(context, asked, config);
  if (chosen === undefined) throw noStack();
  return resolveRequest(chosen, asked, await configFor(chosen.stack, config, context.cwd));
}

/** Like `clusterRequest`, for the commands that only print a cluster, and so also take the period edition. */
export async function planRequest(context: CliContext, asked: ClusterOptions): Promise<PlanRequest> {
  const config = await readConfig(context.cwd);
  const chosen = await chosenStack(context, asked, config);
  if (chosen === undefined) throw noStack();
  const blueprint = blueprintOf(builtStack(chosen).stack, askedEdition(chosen, asked, config));
  return { blueprint, settings: resolveSettings(blueprint, givenSettingsOf(chosen, asked, config)) };
}

type LabOptions = GlobalOptions & { maxStall?: string | undefined };

/** `inherited` lists the settings that a running lab keeps, as arguments for --set. */
type Requested<Spec extends AnySpec> = RequestedLab<Spec> & Given & { inherited: string[] };

/**
 * Returns the lab that a command should build or use.
 * @throws UsageError for a Vagrant project. Its Vagrantfile has not run then.
 */
export async function labRequest(
  context: CliContext,
  options: LabOptions,
  asked: ClusterOptions,
): Promise<Requested<LabSpec>> {
  return await withProvider(await wantedLab(context, options, asked), options, context);
}

/** Like `labRequest`, for the commands that also take a Vagrant project. */
export async function labOrProjectRequest(
  context: CliContext,
  options: LabOptions,
  asked: ClusterOptions,
): Promise<Requested<AnySpec>> {
  const wanted = await wantedLab(context, options, asked);
  const { spec, config, existing, ...rest } = wanted;
  const { stack } = spec;
  if (stack.project === undefined) return await withProvider(wanted, options, context);
  if (existing !== undefined && existing.description.ownStack?.file !== stack.project.file)
    throw new UsageError(
      `there is a cluster ${spec.name} already, for ${existing.description.stack}`,
      'choose another name with --name',
    );
  if (options.time === 'virtual')
    throw new UsageError('a Vagrant project has no virtual time', 'leave out --time');
  const { providerOfProject } = await import('../../own-vagrant/provider.ts');
  const askedFor = askedProvider(options, context.env, config);
  const { provider, choice } = await providerOfProject(stack.project, askedFor, context.signal);
  return { ...rest, spec: { ...spec, stack, provider }, provider: choice };
}

interface WantedLab extends Omit<Requested<LabSpec>, 'spec' | 'provider'> {
  spec: Omit<LabSpec, 'stack' | 'provider'> & ChosenStack;
  config: LabConfig;
  /** The lab that has this name already. */
  existing: KnownLab | undefined;
}

async function withProvider(
  { spec, config, givenSettings, inherited }: WantedLab,
  options: GlobalOptions,
  context: CliContext,
): Promise<Requested<LabSpec>> {
  const { home, name } = spec;
  const { stack } = builtStack(spec);
  const choice = await chooseProvider(context, name, askedProvider(options, context.env, config));
  const provider = await openProvider(choice.name, { home, time: options.time, ...providerSettings(config) });
  return { spec: { ...spec, stack, provider }, provider: choice, givenSettings, inherited };
}

/** A running lab keeps its settings unless the user gives others. */
async function wantedLab(
  context: CliContext,
  options: LabOptions,
  asked: ClusterOptions,
): Promise<WantedLab> {
  const here = await readConfig(context.cwd);
  ensureFilesTrusted(join(context.cwd, configFile), here.settings);
  const home = labsHome(context.cwd);
  const labs = await listLabs(home);
  const namedStack = await chosenStack(context, asked, here);
  const { chosen, name } = await stackAndName(namedStack, options.name, labs, context);
  const config = await configFor(chosen.stack, here, context.cwd);
  const maxStallSeconds = maxStallOf(options.maxStall) ?? config.maxStall;
  const resolved = resolveRequest(chosen, asked, config);
  const existing = labs.find((lab) => lab.description.name === name);
  const keepsSettings =
    existing?.state === 'running' &&
    isBuiltFrom(existing.description, chosen) &&
    requestsNoChange(asked, config, chosen);
  const clusterSettings = keepsSettings ? keptBy(existing.description, chosen, config) : resolved.settings;
  const perRunSettings = Object.entries(resolved.settings).filter(([setting]) => isPerRun(setting));
  const settings = { ...clusterSettings, ...Object.fromEntries(perRunSettings) };
  return {
    spec: { home, name, maxStallSeconds, ...chosen, settings },
    config,
    existing,
    givenSettings: resolved.givenSettings,
    inherited: Object.entries(settings).flatMap(([name, value]) =>
      value === resolved.settings[name] ? [] : `${name}=${value}`,
    ),
  };
}

/** A lab of an older version is provisioned again, so its settings must be those that the stack has today. */
function keptBy(lab: LabDescription, chosen: ChosenStack, config: LabConfig): Settings {
  ensureEditionRuns(chosen.stack, lab.edition);
  if (!isFromOlderVersion(lab)) return lab.settings;
  return resolveRequest(chosen, { edition: lab.edition, recorded: lab.settings }, config).settings;
}

/**
 * Returns the stack and the name of the lab. If the user has named no stack, it is that of the named lab, or
 * else of the only running one.
 */
async function stackAndName(
  namedStack: ChosenStack | undefined,
  name: string | undefined,
  labs: readonly KnownLab[],
  context: CliContext,
): Promise<{ chosen: ChosenStack; name: string }> {
  if (namedStack !== undefined)
    return { chosen: namedStack, name: checkedName(name ?? namedStack.stack.name) };
  const running = labs.filter(({ state }) => state === 'running');
  const onlyRunningLab = running.length === 1 ? running[0] : undefined;
  const lab = labs.find(({ description }) => description.name === name) ?? onlyRunningLab;
  if (lab === undefined) throw noStack();
  return { chosen: await stackOfLab(lab, context), name: checkedName(name ?? lab.description.name) };
}

/** `ownStack.plan` is a hash. It differs if the user's stack files now describe a different cluster. */
function isBuiltFrom(description: LabDescription, { stack, ownStack }: ChosenStack): boolean {
  return description.stack === stack.name && description.ownStack?.plan === ownStack?.plan;
}

/**
 * Chooses the provider of a lab. An existing lab keeps its provider.
 * @throws UsageError if the user asks for another provider, which could not reach the machines of the
 *   existing lab
 */
async function chooseProvider(
  { cwd, env }: CliContext,
  name: string,
  asked: ProviderChoice | undefined,
): Promise<ProviderChoice> {
  const existingProvider = await providerOfLab(labsHome(cwd), name);
  if (existingProvider === undefined) return asked ?? bestProvider(await vagrantCandidates(env));
  if (asked === undefined || asked.name === existingProvider)
    return asked ?? { name: existingProvider, why: 'the existing lab uses it' };
  throw new UsageError(
    `cluster ${name} already exists with provider ${existingProvider}, so it cannot use ${asked.name} (${asked.why})`,
    `remove it with 'lab down ${name} --purge', or choose another name with --name`,
  );
}

export async function specOf(lab: DescribedLab, context: CliContext): Promise<AnySpec> {
  const home = labsHome(context.cwd);
  const { name, settings, provider } = lab.description;
  const { stack, ...chosen } = await stackOfLab(lab, context);
  const common = { home, name, ...chosen, settings };
  if (stack.project === undefined)
    return { ...common, stack, provider: await openProvider(provider, { home, boxFor: () => undefined }) };
  const { projectProvider } = await import('../../own-vagrant/provider.ts');
  return { ...common, stack, provider: projectProvider(provider) };
}

/** @throws UsageError if the lab has no such node */
export function ensureNodeExists(spec: Pick<AnySpec, 'name' | 'stack'>, node: string): void {
  const nodes = spec.stack.topology().nodes.map((each) => each.name);
  choiceOf(nodes, node, `${spec.name} has no node`);
}

/** Returns the stack that is named on the command line, in the environment or in lab.yaml. */
async function chosenStack(
  context: CliContext,
  asked: ClusterOptions,
  config: LabConfig,
): Promise<ChosenStack | undefined> {
  if (asked.stack !== undefined) return await stackFrom(asked.stack, context);
  // A recorded run is repeated on its own stack, whatever lab.yaml says.
  if (config.stack === undefined || asked.recorded !== undefined) return undefined;
  return await stackFrom(config.stack, context, configFile);
}

async function stackOfLab(
  { description, directory }: DescribedLab,
  context: CliContext,
): Promise<ChosenStack> {
  const { stack, ownStack } = description;
  if (ownStack === undefined) return { stack: stackNamed(stack) };
  ensureTrusted(descriptionFile(directory), ownStack.file, 'run lab as the user who started the cluster');
  return { stack: await stackAt(ownStack.file, context), ownStack };
}

function requestsNoChange(asked: ClusterOptions, config: LabConfig, chosen: ChosenStack): boolean {
  const configured = appliesTo(config, chosen) && (config.settings ?? config.edition) !== undefined;
  return (
    asked.edition === undefined && Object.keys(assignments(asked.set ?? [])).every(isPerRun) && !configured
  );
}

/**
 * The settings and edition in lab.yaml apply only to the stack that it names. If it names no stack, they
 * apply to every stack.
 */
function appliesTo(config: LabConfig, { stack, ownStack }: ChosenStack): boolean {
  return [undefined, stack.name, ownStack?.file, ownStack && basename(ownStack.file)].includes(config.stack);
}

function resolveRequest(
  chosen: ChosenStack,
  asked: ClusterOptions,
  config: LabConfig,
): ClusterRequest & Given {
  ensureEditionRuns(chosen.stack, askedEdition(chosen, asked, config));
  const givenSettings = givenSettingsOf(chosen, asked, config);
  return { ...chosen, givenSettings, settings: resolveSettings(chosen.stack, givenSettings) };
}

function givenSettingsOf(
  chosen: ChosenStack,
  asked: ClusterOptions,
  config: LabConfig,
): Given['givenSettings'] {
  const { stack } = chosen;
  const stackConfig = appliesTo(config, chosen) ? config : undefined;
  const configured =
    stackConfig && checkedSettings(stack, stackConfig.settings ?? {}, stackConfig.lineOf, ['settings']);
  const recorded = Object.entries(asked.recorded ?? {}).filter(([name]) =>
    allSettingsOf(stack).some((each) => each.name === name),
  );
  const set = spelledAsSettings(stack, assignments(asked.set ?? []));
  return {
    ...configured,
    ...Object.fromEntries(recorded),
    // The record of a project also has the timers that lab has found in it.
    ...(stack.project && asked.recorded ? {} : set),
    ...clientAndLoadSettings(asked),
  };
}

function askedEdition(chosen: ChosenStack, asked: ClusterOptions, config: LabConfig): Edition {
  const configured = appliesTo(config, chosen) ? config.edition : undefined;
  return choiceOf(editions, asked.edition ?? configured ?? 'current', 'unknown edition');
}

function noStack(): UsageError {
  return new UsageError(
    'no stack given',
    `choose one from 'lab list stacks', e.g. heartbeat-sarge, or set stack in ${configFile}`,
  );
}
