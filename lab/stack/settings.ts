import { z } from 'zod';
import { commandSettings, withCommands } from '../results/command-settings.ts';
import { withoutImplied } from '../results/implied-settings.ts';
import type { Setting, Settings, Stack } from '../stack.ts';
import { didYouMean } from '../util/input/did-you-mean.ts';
import { UsageError, inQuotes } from '../util/errors.ts';
import type { LineOf, YamlPath } from '../util/input/yaml.ts';
import { allSettingsOf, unusedSettingMessages } from './application-settings.ts';
import { concealedCommand } from '../util/files/private-commands.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';
import { shownCommand } from '../util/text/shown-command.ts';
import { uniformSettings, withOverridden } from '../results/as-written.ts';

/**
 * Returns the stack's default settings, overridden by `--set name=value` arguments or by YAML values, where
 * `nfs: {version: 4.1}` means the same as `nfs.version: 4.1`. The user's commands are concealed here, so that nothing that
 * stores, shows or hashes settings gets their secrets.
 * @throws UsageError for an unknown setting, an invalid value, or values that contradict each other;
 *   HostError like `concealedCommand`
 */
export function resolveSettings(
  stack: Pick<Stack, 'name' | 'settings' | 'recommended' | 'validate'>,
  overrides: unknown,
): Settings {
  const mapping = z.record(z.string(), z.unknown()).safeParse(overrides ?? {});
  if (!mapping.success)
    throw new UsageError('settings must be a mapping of names to values', 'e.g. deadtime: 10');
  const given = Object.fromEntries(
    flattenSettings(mapping.data).map(({ path, value }) => [path.join('.'), value]),
  );
  for (const name of Object.keys(given)) settingNamed(stack, name);
  const valueOf = (setting: Setting, recommendedValues: Settings = {}): Settings[string] =>
    Object.hasOwn(given, setting.name)
      ? parse(stack, setting, given[setting.name])
      : (recommendedValues[setting.name] ?? setting.defaults.current);
  const preset = stack.settings.find(({ name }) => name === 'recommended');
  const usesRecommended = preset !== undefined && valueOf(preset) === true;
  const all = Object.fromEntries(
    allSettingsOf(stack).flatMap((setting) => {
      const value = valueOf(setting, usesRecommended ? stack.recommended : undefined);
      return setting.isOptional === true && value === '' ? [] : [[setting.name, value]];
    }),
  );
  const settings = withoutImplied(
    withOverridden(all, Object.keys(given)),
    usesRecommended ? stack.recommended : undefined,
  );
  const violations = [...stack.validate(settings), ...unusedSettingMessages(settings)];
  if (violations.length > 0) throw new UsageError(violations.join('\n'), settingsHint(stack));
  return withCommands(settings, concealedCommand);
}

/** Conceals the command in an argument of `--set`, if it has one. @throws HostError like `concealedCommand` */
export function concealedAssignment(assignment: string): string {
  const [name = '', value = ''] = assignment.split(/=(.*)/s, 2);
  return commandSettings.includes(name) ? `${name}=${concealedCommand(value.trim())}` : assignment;
}

/**
 * Returns the settings of a cluster after these `name=value` assignments.
 * @throws UsageError like `resolveSettings`
 */
export function withAssignments(
  { stack, settings }: { stack: Stack; settings: Settings },
  assignments: readonly string[],
): Settings {
  if (assignments.length === 0) return settings;
  // Values on which the user's files disagree must not count as given, or they would be made the same.
  const kept = Object.entries(uniformSettings(settings));
  const assigned = assignments.map((each) => each.split(/=(.*)/s, 2) as [string, string]);
  return resolveSettings(stack, Object.fromEntries([...kept, ...assigned]));
}

/**
 * Validates the settings in a YAML file, and returns them by name.
 * @param at the path of the settings within the YAML file
 * @throws UsageError with the line of an unknown setting or an invalid value
 */
export function checkedSettings(
  stack: Pick<Stack, 'name' | 'settings'>,
  settings: Readonly<Record<string, unknown>>,
  lineOf: LineOf,
  at: YamlPath,
  isWanted: (name: string) => boolean = () => true,
): Record<string, unknown> {
  const values: Record<string, unknown> = {};
  for (const { path, value } of flattenSettings(settings)) {
    const name = path.join('.');
    if (!isWanted(name)) continue;
    const line = `${lineOf([...at, ...path])}: `;
    parse(stack, settingNamed(stack, name, line), value, line);
    values[name] = value;
  }
  return values;
}

/**
 * Flattens nested settings, e.g. `nfs: {version: 3}` becomes the path `['nfs', 'version']` with the value 3.
 */
export function flattenSettings(
  value: unknown,
  path: readonly string[] = [],
): { path: readonly string[]; value: unknown }[] {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return [{ path, value }];
  return Object.entries(value).flatMap(([key, inner]) => flattenSettings(inner, [...path, key]));
}

/** @throws TypeError if the stack has no such numeric setting */
export function numberSetting(settings: Settings, name: string): number {
  const value = settings[name];
  if (typeof value !== 'number') throw new TypeError(`setting ${name} is not a number`);
  return value;
}

/** @throws TypeError if the stack has no such text setting */
export function textSetting(settings: Settings, name: string): string {
  const value = settings[name];
  if (typeof value !== 'string') throw new TypeError(`setting ${name} is not a string`);
  return value;
}

/** @throws TypeError if the stack has no such on/off setting */
export function flagSetting(settings: Settings, name: string): boolean {
  const value = settings[name];
  if (typeof value !== 'boolean') throw new TypeError(`setting ${name} is neither on nor off`);
  return value;
}

/** @param line a prefix for the error message, e.g. `lab.yaml, line 3: ` */
function settingNamed(stack: Pick<Stack, 'name' | 'settings'>, name: string, line = ''): Setting {
  const setting = allSettingsOf(stack).find((each) => each.name === name);
  if (setting !== undefined) return setting;
  const names = allSettingsOf(stack).map((each) => each.name);
  throw new UsageError(`${line}${stack.name} has no setting ${inQuotes(name)}`, didYouMean(name, names));
}

function parse(stack: Pick<Stack, 'name'>, setting: Setting, value: unknown, line = ''): Settings[string] {
  const parsed = setting.schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const rule = parsed.error.issues.map((issue) => issue.message).join('; ');
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  const given = inQuotes(
    `${setting.name}=${commandSettings.includes(setting.name) ? shownCommand([text]) : text}`,
  );
  throw new UsageError(`${line}${given} is not valid: ${rule}`, settingsHint(stack));
}

/** The files of users' own stacks, by name of the stack. These names never clash with built-in stacks. */
const files = new Map<string, string>();

export function rememberStackFile(stack: string, file: string): void {
  files.set(stack, file);
}

/**
 * Returns the command that lists the settings of a stack. For a user's own stack, the command names the
 * stack's file.
 */
export function settingsCommand(stack: string): string {
  return `lab list settings --stack ${shellQuote(files.get(stack) ?? stack)}`;
}

export function settingsHint({ name }: Pick<Stack, 'name'>): string {
  return `'${settingsCommand(name)}' describes all settings`;
}
