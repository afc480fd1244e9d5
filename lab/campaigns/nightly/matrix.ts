import { hostArch } from '../../machines/host/architecture.ts';
import {
  allSettingsOf,
  spelledAsSetting,
  spelledAsSettings,
  whyNoLoad,
} from '../../stack/application-settings.ts';
import { ensureRunsOnArch } from '../../stack/arm-support.ts';
import { ensureProviderSupports, whyUnsupported } from '../../stack/provider-support.ts';
import { HostError, LabError, UsageError, inQuotes } from '../../util/errors.ts';
import { didYouMean, named } from '../../util/input/did-you-mean.ts';
import { cellKey, type NightCell } from '../../results/nights/night.ts';
import type { Provider } from '../../provider.ts';
import { whyUnsuited, type Scenario } from '../../scenario.ts';
import { checkedSettings, flattenSettings, resolveSettings } from '../../stack/settings.ts';
import type { Settings, AnyStack } from '../../stack.ts';
import type { LoadedNightConfig } from './config.ts';
import { excludes, exclusionsOf, type Exclusion } from './exclusions.ts';
import { chosenVariants, listedVariants, nameOf, type Variant } from './variants.ts';

/** A cell (one scenario on one stack with one set of settings) before its run time has been estimated. */
export interface PlannedCell {
  cell: Omit<NightCell, 'estimate' | 'builtInFailure'>;
  stack: AnyStack;
  scenario: Scenario;
  /** All settings of the stack, defaults included. */
  settings: Settings;
}

export interface Matrix {
  cells: PlannedCell[];
  /**
   * The combinations that are skipped, and why. `isUnsupported` marks those that another provider or host
   * could run, and `isExcluded` those that nightly.yaml excludes.
   */
  without: { cell: string; why: string; isUnsupported?: true; isExcluded?: true }[];
}

/** Options from the command line. They override nightly.yaml. */
export interface NightOverrides {
  /** Stacks, or variants from the file, e.g. `heartbeat-sarge+slow`. */
  stacks?: readonly string[] | undefined;
  scenarios?: readonly string[] | undefined;
  set?: Readonly<Record<string, string>>;
  repeats?: number | undefined;
}

export interface KnownParts {
  stacks: readonly AnyStack[];
  scenarios: readonly Scenario[];
  provider: Pick<Provider, 'name' | 'capabilities'>;
}

interface VariantSettings {
  /** The settings that nightly.yaml or the command line gives. */
  explicit: NightCell['settings'];
  /** All settings, defaults included. */
  settings: Settings;
}

/** What applies to all variants of a night. */
interface MatrixInput {
  loaded: LoadedNightConfig;
  choice: NightOverrides;
  known: KnownParts;
  exclusions: readonly Exclusion[];
  /** The scenarios of each variant that does not list its own. */
  commonScenarios: readonly Scenario[];
}

/**
 * Pairs each stack with each scenario. Skips pairs that do not apply, but throws if a stack's own
 * `scenarios:` lists such a pair.
 * @throws UsageError with the line of the mistake; HostError if the provider cannot run a stack that the user
 *   named
 */
export function nightMatrix(loaded: LoadedNightConfig, choice: NightOverrides, known: KnownParts): Matrix {
  const inFile = listedVariants(loaded, known.stacks);
  const variants = chosenVariants(loaded, choice.stacks, known.stacks, inFile);
  refuseUnusedSettings(loaded, choice, variants, inFile);
  const exclusions = exclusionsFor(loaded, choice, known, inFile);
  const commonScenarios = commonScenariosOf(loaded, choice, known);
  const input = { loaded, choice, known, exclusions, commonScenarios };
  const rows = variants.map((variant) => rowOf(variant, input));
  return { cells: rows.flatMap((row) => row.cells), without: rows.flatMap((row) => row.without) };
}

function commonScenariosOf(
  { config, lineOf }: LoadedNightConfig,
  choice: NightOverrides,
  known: KnownParts,
): Scenario[] {
  if (choice.scenarios !== undefined)
    return choice.scenarios.map((name) => scenarioNamed(name, known, '--scenarios'));
  const names = config.scenarios ?? known.scenarios.map(({ name }) => name);
  return names.map((name, i) => scenarioNamed(name, known, lineOf(['scenarios', i])));
}

function scenarioNamed(name: string, known: KnownParts, where: string): Scenario {
  return named('scenario', name, known.scenarios, `${where}: `);
}

/** Returns the part of the matrix that belongs to one variant. */
function rowOf(variant: Variant, input: MatrixInput): Matrix {
  const { loaded, choice, known } = input;
  const { stack, label } = variant;
  const values = settingsOf(loaded, choice, variant);
  const refusal = refusalOf(known.provider, { stack, settings: values.settings });
  if (refusal === undefined) return pairWithScenarios(variant, values, input);

  const isNamedByUser = (choice.stacks ?? loaded.config.stacks ?? loaded.defaultStack) !== undefined;
  if (isNamedByUser) throw refusal;
  const cell = cellKey({ stack: stack.name, label, scenario: '*' });
  return { cells: [], without: [{ cell, why: refusal.message, isUnsupported: true }] };
}

function pairWithScenarios(
  variant: Variant,
  { explicit, settings }: VariantSettings,
  { loaded, choice, known, exclusions, commonScenarios }: MatrixInput,
): Matrix {
  const { entry, stack, label, at } = variant;
  const lineOfScenario = (i: number): string => loaded.lineOf([...at, 'scenarios', i]);
  const listed = entry.scenarios?.map((name, i) => scenarioNamed(name, known, lineOfScenario(i)));
  // If the entry lists its own scenarios, --scenarios can only narrow that list.
  const wanted = listed?.filter(({ name }) => choice.scenarios?.includes(name) ?? true) ?? commonScenarios;
  const repeats = choice.repeats ?? entry.repeats ?? loaded.config.repeats;

  const row: Matrix = { cells: [], without: [] };
  for (const scenario of new Set(wanted)) {
    const names = { stack: stack.name, edition: 'current', label, scenario: scenario.name } as const;
    const key = cellKey(names);
    const exclusion = exclusions.find((each) => excludes(each, names));
    if (exclusion !== undefined) {
      row.without.push({ cell: key, why: `excluded at ${exclusion.line}`, isExcluded: true });
      continue;
    }
    const obstacle = obstacleTo(scenario, known.provider, { stack, settings });
    if (obstacle === undefined) {
      const cell = { key, ...names, settings: explicit, repeats };
      row.cells.push({ cell, stack, scenario, settings });
    } else if (listed === undefined) {
      row.without.push({ cell: key, ...obstacle });
    } else {
      const line = lineOfScenario(listed.indexOf(scenario));
      throw new UsageError(
        `${line}: ${scenario.name} does not apply to ${nameOf(variant)}: ${obstacle.why}`,
        'remove it here, or list it under the top-level `scenarios:`, where combinations that do not apply are skipped',
      );
    }
  }
  return row;
}

/** Returns why a scenario cannot run on a cluster; undefined if it can. */
function obstacleTo(
  scenario: Scenario,
  provider: KnownParts['provider'],
  cluster: { stack: AnyStack; settings: Settings },
): { why: string; isUnsupported?: true } | undefined {
  const unsupported = whyUnsupported(provider, scenario.needs);
  if (unsupported !== undefined) return { why: unsupported, isUnsupported: true };
  const why = whyNoLoad(cluster.stack, cluster.settings) ?? whyUnsuited(scenario, cluster);
  return why === undefined ? undefined : { why };
}

function exclusionsFor(
  loaded: LoadedNightConfig,
  choice: NightOverrides,
  known: KnownParts,
  inFile: readonly Variant[],
): Exclusion[] {
  const existing = {
    stacks: [...new Set([...inFile.map(nameOf), ...known.stacks.map(({ name }) => name)])],
    scenarios: known.scenarios.map(({ name }) => name),
  };
  return exclusionsOf(loaded, existing, { stacks: choice.stacks ?? [], scenarios: choice.scenarios ?? [] });
}

/**
 * @throws UsageError for a --set that no chosen stack has, or a top-level setting that no chosen or listed
 *   stack has
 */
function refuseUnusedSettings(
  { config, lineOf }: LoadedNightConfig,
  choice: NightOverrides,
  chosen: readonly Variant[],
  inFile: readonly Variant[],
): void {
  const ensureKnown = (name: string, where: string, variants: readonly Variant[]): void => {
    const known = new Set(variants.flatMap(({ stack }) => allSettingsOf(stack).map((each) => each.name)));
    if (name === '' || known.has(name)) return;
    throw new UsageError(
      `${where}: none of this night's stacks has the setting ${inQuotes(name)}`,
      didYouMean(name, [...known]),
    );
  };
  for (const { path } of flattenSettings(config.settings ?? {}))
    ensureKnown(path.join('.'), lineOf(['settings', ...path]), [...chosen, ...inFile]);
  for (const name of Object.keys(choice.set ?? {})) {
    const spellings = chosen.map(({ stack }) => spelledAsSetting(stack, name));
    ensureKnown(spellings.find((each) => each !== name) ?? name, '--set', chosen);
  }
}

/**
 * Merges the settings of lab.yaml, the top-level settings, the settings of the stack's entry and those from the
 * command line. Later ones override earlier ones.
 */
function settingsOf(
  { config, lineOf, defaultStack }: LoadedNightConfig,
  choice: NightOverrides,
  { entry, stack, at }: Variant,
): VariantSettings {
  const stackHas = (name: string): boolean => allSettingsOf(stack).some((each) => each.name === name);
  const given = Object.entries(spelledAsSettings(stack, choice.set ?? {}));
  const fromCli = Object.fromEntries(given.filter(([name]) => stackHas(name)));
  const inLabYaml =
    stack.project?.configured ?? (defaultStack?.name === stack.name ? defaultStack : undefined);
  const overrides = {
    ...(inLabYaml && checkedSettings(stack, inLabYaml.settings, inLabYaml.lineOf, ['settings'])),
    ...checkedSettings(stack, config.settings ?? {}, lineOf, ['settings'], stackHas),
    ...checkedSettings(stack, entry.settings ?? {}, lineOf, [...at, 'settings']),
    ...fromCli,
  };
  try {
    const settings = resolveSettings(stack, overrides);
    const explicit = Object.keys(overrides).flatMap((name) => {
      const value = settings[name];
      return value === undefined ? [] : [[name, value] as const];
    });
    return { settings, explicit: Object.fromEntries(explicit) };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    const lineOfCommon = (config.settings === undefined ? inLabYaml?.lineOf : undefined) ?? lineOf;
    const inFile = entry.settings === undefined ? lineOfCommon(['settings']) : lineOf([...at, 'settings']);
    const where = Object.keys(fromCli).some((name) => error.message.includes(name)) ? '--set' : inFile;
    throw new UsageError(`${where}: ${error.message}`, error.hint);
  }
}

/** Returns why the provider cannot run a cluster on this host; undefined if it can. */
function refusalOf(
  provider: KnownParts['provider'],
  { stack, settings }: { stack: AnyStack; settings: Settings },
): HostError | undefined {
  if (stack.project !== undefined) return undefined;
  try {
    ensureProviderSupports(provider, stack, settings);
    if (provider.name !== 'qemu') ensureRunsOnArch(hostArch(), { stack, settings });
    return undefined;
  } catch (error) {
    if (error instanceof HostError) return error;
    throw error;
  }
}
