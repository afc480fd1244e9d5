import { resolve } from 'node:path';
import { resolveSettings } from '../../stack/settings.ts';
import { UsageError } from '../../util/errors.ts';
import type { CliContext } from '../context.ts';
import { print, printJson } from '../output.ts';
import type { GlobalOptions } from '../program.ts';
import { scenarioNamed } from '../registry.ts';
import { exampleHint, isPath, ownExports } from './own-file.ts';
import { loadScenario } from './own-scenario.ts';
import { loadStack, stackFrom } from './own-stack.ts';
import { ensureSuited } from './scenario-support.ts';
import { unknownStageWords } from './stage-words.ts';

interface CheckedFile {
  /** As typed: a path or a name. */
  given: string;
  kind: 'scenario' | 'stack';
  name: string;
  title: string;
}

/**
 * Checks scenarios and stacks without starting anything.
 * @param words names or files
 * @param stack a name or a file; the scenarios have to apply to it
 * @throws UsageError with what is wrong
 */
export async function checkOwn(
  words: readonly string[],
  stack: string | undefined,
  context: CliContext,
): Promise<CheckedFile[]> {
  if (words.length === 0 && stack === undefined)
    throw new UsageError('nothing to check', "e.g. 'lab scenario ./my-scenario.ts --check'");
  const cluster = stack === undefined ? undefined : (await stackFrom(stack, context)).stack;
  const found: CheckedFile[] = cluster === undefined ? [] : [described(stack ?? '', 'stack', cluster)];
  for (const given of words) {
    const file = resolve(context.cwd, given);
    const exported = isPath(given) ? await ownExports(file) : {};
    if (exportsStackOnly(exported)) {
      found.push(described(given, 'stack', await loadStack(file, exported)));
      continue;
    }
    const scenario = isPath(given) ? await loadScenario(file, exported) : scenarioNamed(given);
    const problems = unknownStageWords(scenario);
    if (problems.length > 0)
      throw new UsageError(
        `${file}: not a valid scenario:${problems.map((each) => `\n  ${each}`).join('')}`,
        exampleHint,
      );
    if (cluster !== undefined) {
      const [edition = 'current'] = cluster.editions;
      ensureSuited(scenario, {
        stack: cluster,
        edition,
        settings: resolveSettings(cluster, edition, {}),
      });
    }
    found.push(described(given, 'scenario', scenario));
  }
  return found;
}

export function printChecked(
  context: CliContext,
  options: GlobalOptions,
  checked: readonly CheckedFile[],
): void {
  if (options.json === true) {
    printJson(context, checked);
    return;
  }
  const lines = checked.map(
    ({ given, kind, name, title }) => `${given}: ${kind} ${name} is valid (${title})`,
  );
  print(context, lines.join('\n'));
}

function described(
  given: string,
  kind: CheckedFile['kind'],
  { name, title }: { name: string; title: string },
): CheckedFile {
  return { given, kind, name, title };
}

function exportsStackOnly(exported: Readonly<Record<string, unknown>>): boolean {
  return 'stack' in exported && !('scenario' in exported);
}
