import { variantNameOf } from '../../results/nights/night.ts';
import type { AnyStack } from '../../stack.ts';
import { ensureEditionRuns } from '../../stack/editions.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { didYouMean, named } from '../../util/input/did-you-mean.ts';
import type { YamlPath } from '../../util/input/yaml.ts';
import type { LoadedNightConfig, StackEntry } from './config.ts';

/** A stack with its settings, and the path of its entry in nightly.yaml (`at`). */
export interface Variant {
  entry: StackEntry;
  stack: AnyStack;
  label: string | null;
  at: YamlPath;
}

export function nameOf({ stack, label }: Variant): string {
  return variantNameOf({ stack: stack.name, label });
}

/** Returns the variants in nightly.yaml, or all stacks if it lists none. @throws UsageError */
export function listedVariants(loaded: LoadedNightConfig, stacks: readonly AnyStack[]): Variant[] {
  const { config, lineOf } = loaded;
  const variants = (config.stacks ?? stacks.map(({ name }) => name)).map((given, i) => {
    const entry = typeof given === 'string' ? { stack: given } : given;
    const at = ['stacks', i];
    return variantOf(loaded, entry, named('stack', entry.stack, stacks, `${lineOf([...at, 'stack'])}: `), at);
  });
  for (const [i, variant] of variants.entries()) {
    const duplicate = variants.slice(0, i).find((each) => nameOf(each) === nameOf(variant));
    if (duplicate !== undefined)
      throw new UsageError(
        `${lineOf(variant.at)}: ${nameOf(variant)} is already listed at ${lineOf(duplicate.at)}`,
        'give one of them a different label',
      );
  }
  return variants;
}

/**
 * Returns the variants of --stacks, or else those of nightly.yaml, or else the stack of lab.yaml, or else all.
 * @throws UsageError for an unknown name
 */
export function chosenVariants(
  loaded: LoadedNightConfig,
  asked: readonly string[] | undefined,
  stacks: readonly AnyStack[],
  listed: readonly Variant[],
): Variant[] {
  const byDefault = loaded.config.stacks === undefined ? loaded.defaultStack : undefined;
  const names = asked ?? (byDefault && [byDefault.name]);
  if (names === undefined) return [...listed];
  const chosen = [...new Set(names)].flatMap((wanted) => {
    const found = listed.filter((each) => nameOf(each) === wanted || each.stack.name === wanted);
    if (found.length > 0) return found;
    const stack = stacks.find(({ name }) => name === wanted);
    if (stack !== undefined) return variantOf(loaded, { stack: wanted }, stack, ['stacks']);
    throw new UsageError(
      `--stacks: unknown stack ${inQuotes(wanted)}`,
      didYouMean(wanted, [...new Set([...listed.map(nameOf), ...stacks.map(({ name }) => name)])]),
    );
  });
  return [...new Set(chosen)];
}

function variantOf(
  { lineOf, defaultStack }: LoadedNightConfig,
  entry: StackEntry,
  stack: AnyStack,
  at: YamlPath,
): Variant {
  const inLabYaml =
    entry.edition === undefined && defaultStack?.name === stack.name ? defaultStack : undefined;
  const edition = entry.edition ?? inLabYaml?.edition ?? 'current';
  const line = inLabYaml?.lineOf(['edition']) ?? lineOf([...at, 'edition']);
  ensureEditionRuns(stack, edition, `${line}: `);
  return { entry, stack, label: entry.label ?? null, at };
}
