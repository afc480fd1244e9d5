import { UsageError, inQuotes } from '../util/errors.ts';
import type { SettingValue } from './plans/plan.ts';
import { allSettingsOf, spelledAsSetting } from './application-settings.ts';
import { concealedAssignment, resolveSettings, settingsHint } from './settings.ts';
import type { Settings, Stack } from '../stack.ts';
import { namedValues } from '../util/text/counted.ts';

/** A setting and the values that a sweep gives it. */
export interface Axis {
  name: string;
  values: string[];
}

/** One combination of the values that a sweep tries. `settings` also has the settings that do not vary. */
export interface Cell {
  /** Only the settings that the sweep varies. */
  at: Readonly<Record<string, SettingValue>>;
  settings: Settings;
}

const maxCells = 200;

/**
 * Parses the `name=a,b,c` arguments of --set. A text that is valid as one value, e.g.
 * `nfs.mountOptions=hard,proto=tcp`, is not split. Repeating a name adds more values.
 * @throws UsageError if an argument has no name or no value
 */
export function axesOf(stack: Pick<Stack, 'settings'>, texts: readonly string[]): Axis[] {
  const axes = new Map<string, string[]>();
  for (const text of texts.map(concealedAssignment)) {
    const at = text.indexOf('=');
    const value = text.slice(at + 1);
    if (at < 1 || value === '')
      throw new UsageError(
        `--set needs name=value,value,..., not ${inQuotes(text)}`,
        'e.g. --set deadtime=5,10,30',
      );
    const name = spelledAsSetting(stack, text.slice(0, at));
    const setting = allSettingsOf(stack).find((each) => each.name === name);
    const values = setting?.schema.safeParse(value).success === true ? [value] : value.split(',');
    axes.set(name, [...new Set([...(axes.get(name) ?? []), ...values])]);
  }
  return [...axes].map(([name, values]) => ({ name, values }));
}

/**
 * Returns every combination of the axes' values. The last axis varies fastest.
 * @param given the user's other settings. Do not add defaults, because they would override recommended=on or
 *   the values in a twin's files
 * @throws UsageError if nothing varies, or if the stack rejects combinations; the message lists each with the
 *   rule that it violates
 */
export function cellsOf(
  stack: Stack,
  given: Readonly<Record<string, unknown>>,
  axes: readonly Axis[],
): Cell[] {
  const count = axes.reduce((product, axis) => product * axis.values.length, 1);
  if (count < 2)
    throw new UsageError('a sweep needs a setting with at least two values', 'e.g. --set deadtime=5,10,30');
  if (count > maxCells)
    throw new UsageError(
      `${count} combinations are too many; at most ${maxCells} are allowed`,
      'give fewer values',
    );
  const combinations = axes.reduce<Record<string, string>[]>(
    (all, { name, values }) => all.flatMap((one) => values.map((value) => ({ ...one, [name]: value }))),
    [{}],
  );
  const cells: Cell[] = [];
  const errors: string[] = [];
  for (const combination of combinations)
    try {
      const settings = resolveSettings(stack, { ...given, ...combination });
      const at = Object.fromEntries(
        Object.keys(combination).map((name) => [name, settings[name] ?? combination[name] ?? '']),
      );
      cells.push({ at, settings });
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      const isKnown = axes.every(({ name }) => allSettingsOf(stack).some((each) => each.name === name));
      const hint = error.hint === undefined || isKnown ? '' : `; ${error.hint}`;
      errors.push(`${namedValues(combination)}: ${error.message}${hint}`);
    }
  if (errors.length > 0)
    throw new UsageError(
      `${errors.length} of ${count} combinations are not valid:\n${errors.map((line) => `  ${line}`).join('\n')}`,
      settingsHint(stack),
    );
  return cells;
}
