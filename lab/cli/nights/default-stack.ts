// The stack of lab.yaml in a night.
import { join, resolve } from 'node:path';
import type { DefaultStack } from '../../campaigns/nightly/config.ts';
import { variantNameOf, type NightCell } from '../../results/nights/night.ts';
import { flattenSettings } from '../../stack/settings.ts';
import { counted } from '../../util/text/counted.ts';
import { configFile, type LabConfig } from '../labs/config.ts';
import { stackFrom, type ChosenStack } from '../load/own-stack.ts';
import { ensureFilesTrusted } from '../load/trusted-file.ts';
import type { CliContext } from '../program.ts';
import { stacks } from '../registry/stacks.ts';

export const stackOfVariant = (name: string): string => name.replace(/[@+].*/, '');

/**
 * Returns the stack of lab.yaml; undefined if there is none, or if the night names only others.
 * @param named the stacks and variants that nightly.yaml or --stacks names
 * @param loaded the user's own stacks by path. It gets that of lab.yaml.
 */
export async function defaultStackOf(
  context: CliContext,
  config: LabConfig,
  named: readonly string[] | undefined,
  loaded: Map<string, ChosenStack>,
): Promise<DefaultStack | undefined> {
  const { stack: text, edition, settings, lineOf } = config;
  if (text === undefined) return undefined;
  const path = resolve(context.cwd, text);
  const names = named?.map(stackOfVariant);
  const known = [...stacks, ...[...loaded.values()].map(({ stack }) => stack)].map(({ name }) => name);
  // Reading a cluster's files takes time, and may fail. Only they show the name of its twin.
  const mayBeNamed = names?.some((name) => name === text || !known.includes(name)) ?? true;
  if (!mayBeNamed && !loaded.has(path)) return undefined;
  const chosen = loaded.get(path) ?? (await stackFrom(text, context, configFile));
  if (names?.includes(chosen.stack.name) === false) return undefined;
  ensureFilesTrusted(join(context.cwd, configFile), settings);
  if (chosen.ownStack !== undefined) loaded.set(path, chosen);
  return { name: chosen.stack.name, edition, settings: settings ?? {}, lineOf };
}

/**
 * Says which stacks a night tests, who has chosen them, and what has become of lab.yaml.
 * @param namedIn `--stacks`, or the night's file; undefined if neither names stacks
 */
export function stacksLine(
  cells: readonly Pick<NightCell, 'stack' | 'label'>[],
  namedIn: string | undefined,
  config: LabConfig,
  used: DefaultStack | undefined,
): string {
  const variants = [...new Set(cells.map(variantNameOf))];
  const start = `${variants.length === 1 ? 'stack' : 'stacks'}: ${variants.join(', ') || 'none'}`;
  const count = flattenSettings(config.settings ?? {}).length;
  const settings = counted(count, 'setting');
  if (used !== undefined && namedIn === undefined)
    return `stack: ${variants[0] ?? used.name} (from ${configFile}${count === 0 ? '' : `, with its ${settings}`})`;
  const source = namedIn === undefined ? 'built in, because no stack is named' : `from ${namedIn}`;
  if (used === undefined && config.stack !== undefined)
    return `${start} (${source}); the stack of ${configFile} is not tested`;
  if (count === 0) return `${start} (${source})`;
  return used === undefined
    ? `${start} (${source}); ${configFile} names no stack, so its settings are not used`
    : `${start} (${source}); ${used.name} has the ${settings} of ${configFile}`;
}
