import { hostArch } from '../../machines/host/architecture.ts';
import { allSettingsOf, whyNoLoad } from '../../stack/application-settings.ts';
import { ensureRunsOnArch } from '../../stack/arm-support.ts';
import { ensureProviderSupports, whyUnsupported } from '../../stack/provider-support.ts';
import { HostError, LabError, UsageError, inQuotes } from '../../util/errors.ts';
import { didYouMean, named } from '../../util/input/did-you-mean.ts';
import { cellKey, variantNameOf, type NightCell } from '../../results/nights/night.ts';
import type { Edition } from '../../stack/plans/plan.ts';
import type { Provider } from '../../provider.ts';
import type { Scenario } from '../../scenario.ts';
import { checkedSettings, flattenSettings, resolveSettings } from '../../stack/settings.ts';
import type { Settings, Stack } from '../../stack.ts';
import type { YamlPath } from '../../util/input/yaml.ts';
import type { LoadedNightConfig, StackEntry } from './config.ts';
import { excludes, exclusionsOf, type Exclusion } from './exclusions.ts';

/** A cell (one scenario on one stack with one set of settings) before its run time has been estimated. */
export interface PlannedCell {
  cell: Omit<NightCell, 'estimate' | 'builtInFailure'>;
  stack: Stack;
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
  stacks: readonly Stack[];
  scenarios: readonly Scenario[];
  provider: Pick<Provider, 'name' | 'capabilities'>;
}

/** A stack with an edition and settings, and the path of its entry in nightly.yaml (`at`). */
interface Variant {
  entry: StackEntry;
  stack: Stack;
  edition: Edition;
  label: string | null;
  at: YamlPath;
}

/**
 * Pairs each stack with each scenario. Skips pairs that do not apply, but throws if a stack's own
 * `scenarios:` lists such a pair.
 * @throws UsageError with the line of the mistake; HostError if the provider cannot run a stack that the user
 *   named
 */
export function nightMatrix(loaded: LoadedNightConfig, choice: NightOverrides, known: KnownParts): Matrix {
  const { config, lineOf } = loaded;
  const variants = chosenVariants(loaded, choice, known);
  const inFile = chosenVariants(loaded, {}, known);
  refuseUnusedSettings(loaded, choice, variants, inFile);
  const exclusions = exclusionsFor(loaded, choice, known, inFile);
  const scenarioAt = (name: string, where: string): Scenario =>
    named('scenario', name, known.scenarios, `${where}: `);
  const forAllStacks =
    choice.scenarios?.map((name) => scenarioAt(name, '--scenarios')) ??
    (config.scenarios ?? known.scenarios.map(({ name }) => name)).map((name, i) =>
      scenarioAt(name, lineOf(['scenarios', i])),
    );

  const matrix: Matrix = { cells: [], without: [] };
  for (const variant of variants) {
    const { entry, stack, edition, label, at } = variant;
    const variantFields = { stack: stack.name, edition, label };
    const { explicit, settings } = settingsOf(loaded, choice, variant);
    ensureImage(stack, edition, known.provider, lineOf([...at, 'edition']));
    const refusal = refusalOf(known.provider, { stack, edition, settings });
    if (refusal !== undefined) {
      const isNamedByUser = (choice.stacks ?? config.stacks) !== undefined;
      if (isNamedByUser) throw refusal;
      const cell = cellKey({ ...variantFields, scenario: '*' });
      matrix.without.push({ cell, why: refusal.message, isUnsupported: true });
      continue;
    }
    const listed = entry.scenarios?.map((name, i) => scenarioAt(name, lineOf([...at, 'scenarios', i])));
    // If the entry lists its own scenarios, --scenarios can only narrow that list.
    const wanted = listed?.filter(({ name }) => choice.scenarios?.includes(name) ?? true) ?? forAllStacks;
    const repeats = choice.repeats ?? entry.repeats ?? config.repeats;
    for (const scenario of new Set(wanted)) {
      const { name } = scenario;
      const key = cellKey({ ...variantFields, scenario: name });
      const exclusion = exclusions.find((each) => excludes(each, { ...variantFields, scenario: name }));
      if (exclusion !== undefined) {
        matrix.without.push({ cell: key, why: `excluded at ${exclusion.line}`, isExcluded: true });
        continue;
      }
      const unsupportedReason = whyUnsupported(known.provider, scenario.needs);
      const why =
        unsupportedReason ?? whyNoLoad(stack, settings) ?? scenario.unsuited?.({ stack, edition, settings });
      if (why !== undefined && listed !== undefined)
        throw new UsageError(
          `${lineOf([...at, 'scenarios', listed.indexOf(scenario)])}: ${name} does not apply to ${variantNameOf(variantFields)}: ${why}`,
          'remove it here, or list it under the top-level `scenarios:`, where combinations that do not apply are skipped',
        );
      const cell = { key, ...variantFields, scenario: name, settings: explicit, repeats };
      if (why === undefined) matrix.cells.push({ cell, stack, scenario, settings });
      else matrix.without.push({ cell: key, why, ...(unsupportedReason && { isUnsupported: true }) });
    }
  }
  return matrix;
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

function nameOf({ stack, edition, label }: Variant): string {
  return variantNameOf({ stack: stack.name, edition, label });
}

/**
 * Returns the chosen stacks. If --stacks names one that the file does not list, only the top-level settings
 * and --set apply to it.
 */
function chosenVariants(
  { config, lineOf }: LoadedNightConfig,
  choice: NightOverrides,
  known: KnownParts,
): Variant[] {
  const names = known.stacks.map(({ name }) => name);
  const variants = (config.stacks ?? names).map((given, i): Variant => {
    const entry = typeof given === 'string' ? { stack: given } : given;
    const at = ['stacks', i];
    const stack = named('stack', entry.stack, known.stacks, `${lineOf([...at, 'stack'])}: `);
    return { entry, stack, edition: entry.edition ?? 'current', label: entry.label ?? null, at };
  });
  for (const [i, variant] of variants.entries()) {
    const { stack, edition, at } = variant;
    if (!stack.editions.includes(edition))
      throw new UsageError(
        `${lineOf([...at, 'edition'])}: ${stack.name} has no edition ${edition}`,
        `available: ${stack.editions.join(' and ')}`,
      );
    const duplicate = variants.slice(0, i).find((each) => nameOf(each) === nameOf(variant));
    if (duplicate !== undefined)
      throw new UsageError(
        `${lineOf(at)}: ${nameOf(variant)} is already listed at ${lineOf(duplicate.at)}`,
        'give one of them a different label',
      );
  }
  if (choice.stacks === undefined) return variants;
  const chosen = [...new Set(choice.stacks)].flatMap((wanted) => {
    const found = variants.filter((each) => nameOf(each) === wanted || each.stack.name === wanted);
    if (found.length > 0) return found;
    const stack = known.stacks.find(({ name }) => name === wanted);
    if (stack === undefined)
      throw new UsageError(
        `--stacks: unknown stack ${inQuotes(wanted)}`,
        didYouMean(wanted, [...new Set([...variants.map(nameOf), ...names])]),
      );
    return [{ entry: { stack: wanted }, stack, edition: 'current' as const, label: null, at: ['stacks'] }];
  });
  return [...new Set(chosen)];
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
  for (const name of Object.keys(choice.set ?? {})) ensureKnown(name, '--set', chosen);
}

/**
 * Merges the top-level settings, the settings of the stack's entry and those from the command line. Later
 * ones override earlier ones.
 */
function settingsOf(
  { config, lineOf }: LoadedNightConfig,
  choice: NightOverrides,
  { entry, stack, edition, at }: Variant,
): { explicit: NightCell['settings']; settings: Settings } {
  const stackHas = (name: string): boolean => allSettingsOf(stack).some((each) => each.name === name);
  const fromCli = Object.fromEntries(Object.entries(choice.set ?? {}).filter(([name]) => stackHas(name)));
  const overrides = {
    ...checkedSettings(stack, config.settings ?? {}, lineOf, ['settings'], stackHas),
    ...checkedSettings(stack, entry.settings ?? {}, lineOf, [...at, 'settings']),
    ...fromCli,
  };
  try {
    const settings = resolveSettings(stack, edition, overrides);
    const explicit = Object.keys(overrides).flatMap((name) => {
      const value = settings[name];
      return value === undefined ? [] : [[name, value] as const];
    });
    return { settings, explicit: Object.fromEntries(explicit) };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    const inFile = lineOf(entry.settings === undefined ? ['settings'] : [...at, 'settings']);
    const where = Object.keys(fromCli).some((name) => error.message.includes(name)) ? '--set' : inFile;
    throw new UsageError(`${where}: ${error.message}`, error.hint);
  }
}

/** @throws UsageError for an edition that the provider has no image for */
function ensureImage(stack: Stack, edition: Edition, provider: Pick<Provider, 'name'>, where: string): void {
  if (provider.name !== 'qemu' || stack.platform(edition).image !== undefined) return;
  throw new UsageError(
    `${where}: the ${edition} edition of ${stack.name} cannot run on qemu: there is no image for its operating system`,
    `'lab plan ${stack.name} --edition ${edition}' prints its steps`,
  );
}

/** Returns why the provider cannot run a cluster on this host; undefined if it can. */
function refusalOf(
  provider: KnownParts['provider'],
  cluster: { stack: Stack; edition: Edition; settings: Settings },
): HostError | undefined {
  try {
    ensureProviderSupports(provider, cluster.stack, cluster.settings);
    if (provider.name !== 'qemu') ensureRunsOnArch(hostArch(), cluster);
    return undefined;
  } catch (error) {
    if (error instanceof HostError) return error;
    throw error;
  }
}
