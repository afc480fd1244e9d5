import { resolve } from 'node:path';
import { resolveSettings } from '../../stack/settings.ts';
import { UsageError } from '../../util/errors.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { scenarioNamed } from '../registry.ts';
import { isPath, ownExports, invalidFile } from './own-file.ts';
import { loadScenario, ensureSuited } from './own-scenario.ts';
import { loadStack, stackFrom } from './own-stack.ts';
import { unknownStageMembers } from './stage-words.ts';
import { printResult } from '../output.ts';

/**
 * Checks scenarios and stacks without starting anything, and prints the result.
 * @param namesOrPaths names of scenarios, or paths of scenario or stack files
 * @param stack name or path of a stack; if given, the scenarios must apply to it
 * @throws UsageError that describes the problem
 */
export async function checkOwn(
  context: CliContext,
  options: GlobalOptions,
  namesOrPaths: readonly string[],
  stack: string | undefined,
): Promise<void> {
  if (namesOrPaths.length === 0 && stack === undefined)
    throw new UsageError('nothing to check', "e.g. 'lab scenario ./my-scenario.ts --check'");
  const valid: Record<'given' | 'kind' | 'name' | 'title', string>[] = [];
  const accept = (given: string, kind: string, { name, title }: { name: string; title: string }): void => {
    valid.push({ given, kind, name, title });
  };
  const cluster = stack === undefined ? undefined : (await stackFrom(stack, context)).stack;
  if (cluster !== undefined) accept(stack ?? '', 'stack', cluster);
  for (const given of namesOrPaths) {
    const file = resolve(context.cwd, given);
    const exported = isPath(given) ? await ownExports(file) : {};
    if ('stack' in exported && !('scenario' in exported)) {
      accept(given, 'stack', await loadStack(file, exported));
      continue;
    }
    const scenario = isPath(given) ? await loadScenario(file, exported) : scenarioNamed(given);
    const problems = unknownStageMembers(scenario);
    if (problems.length > 0) throw invalidFile(file, 'not a valid scenario', problems);
    if (cluster !== undefined) {
      const [edition = 'current'] = cluster.editions;
      ensureSuited(scenario, { stack: cluster, edition, settings: resolveSettings(cluster, edition, {}) });
    }
    accept(given, 'scenario', scenario);
  }
  const lines = valid.map(({ given, kind, name, title }) => `${given}: ${kind} ${name} is valid (${title})`);
  printResult(context, options, valid, lines.join('\n'));
}
