import { idsIn, mayBeSame, withoutIds } from '../util/text/hidden-id.ts';
import { shownCommand } from '../util/text/shown-command.ts';

type Value = string | number | boolean;

/** The settings whose values are command lines. Results have only their harmless words. */
export const commandSettings: readonly string[] = ['client.command', 'client.verify'];

/** Returns the settings with each command line changed. */
export function withCommands(
  settings: Readonly<Record<string, Value>>,
  change: (command: string) => string,
): Record<string, Value> {
  return Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [
      name,
      commandSettings.includes(name) ? change(String(value)) : value,
    ]),
  );
}

/** Returns false if two values of a setting are known to differ. */
export function isSameSetting(name: string, a: Value | undefined, b: Value | undefined): boolean {
  if (!commandSettings.includes(name) || typeof a !== 'string' || typeof b !== 'string') return a === b;
  const [hasIdA, hasIdB] = [a, b].map((each) => idsIn(each).length > 0);
  if (hasIdA === hasIdB) return mayBeSame(a, b);
  // Older results have the whole command.
  return hasIdA === true ? withoutIds(a) === shownCommand([b]) : withoutIds(b) === shownCommand([a]);
}
