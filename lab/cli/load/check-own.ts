import { resolve } from 'node:path';
import type { Scenario, Stage } from '../../scenario.ts';
import { didYouMean } from '../../util/input/did-you-mean.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { clusterRequest, type ClusterOptions } from '../labs/request.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { scenarioNamed } from '../registry/scenarios.ts';
import { ownExports, invalidFile } from './own-file.ts';
import { isPath } from './is-path.ts';
import { loadScenario, ensureSuited } from './own-scenario.ts';
import { printResult } from '../output.ts';

/**
 * Checks scenarios, stacks and settings without starting anything, and prints the result.
 * @param options if they name a stack, the scenarios must apply to it with these settings
 * @param namesOrPaths names of scenarios, or paths of scenario or stack files
 * @throws UsageError that describes the problem
 */
export async function checkOwn(
  context: CliContext,
  options: GlobalOptions & ClusterOptions,
  namesOrPaths: readonly string[],
): Promise<void> {
  const { stack } = options;
  if (namesOrPaths.length === 0 && stack === undefined)
    throw new UsageError('nothing to check', "e.g. 'lab scenario ./my-scenario.ts --check'");
  const valid: Record<'given' | 'kind' | 'name' | 'title', string>[] = [];
  const accept = (given: string, kind: string, { name, title }: { name: string; title: string }): void => {
    valid.push({ given, kind, name, title });
  };
  let cluster = stack === undefined ? undefined : await clusterRequest(context, options);
  if (cluster !== undefined) accept(stack ?? '', 'stack', cluster.stack);
  const scenarios: Scenario[] = [];
  for (const given of namesOrPaths) {
    const file = resolve(context.cwd, given);
    const exported = isPath(given) ? await ownExports(file) : {};
    if ('stack' in exported && !('scenario' in exported)) {
      const request = await clusterRequest(context, { ...options, stack: given });
      cluster ??= request;
      accept(given, 'stack', request.stack);
      continue;
    }
    const scenario = isPath(given) ? await loadScenario(file, exported) : scenarioNamed(given);
    const problems = unknownStageMembers(scenario);
    if (problems.length > 0) throw invalidFile(file, 'not a valid scenario', problems);
    scenarios.push(scenario);
    accept(given, 'scenario', scenario);
  }
  // Settings can only be checked against a stack, so this asks for one if lab.yaml names none.
  if (cluster === undefined && hasSettings(options)) cluster = await clusterRequest(context, options);
  if (cluster !== undefined) for (const scenario of scenarios) ensureSuited(scenario, cluster);
  const lines = valid.flatMap(({ given, kind, name, title }) => {
    const { stepsInWords = [] } = scenarios.find((each) => kind === 'scenario' && each.name === name) ?? {};
    return [
      `${given}: ${kind} ${name} is valid (${title})`,
      ...stepsInWords.map((step, n) => `  ${n + 1}. ${step}`),
    ];
  });
  printResult(context, options, valid, lines.join('\n'));
}

function hasSettings({ set = [], edition, client, load }: ClusterOptions): boolean {
  return set.length > 0 || [edition, client, load].some((value) => value !== undefined);
}

/** The names of all members of a `Stage`, the object through which a scenario acts on the cluster. */
const stageMembers = Object.keys({
  settings: true,
  timeouts: true,
  faultTargets: true,
  topology: true,
  nicsOf: true,
  detectionMs: true,
  failsBack: true,
  baseline: true,
  active: true,
  clients: true,
  servers: true,
  peerOf: true,
  inject: true,
  heal: true,
  window: true,
  clientsWrite: true,
  serviceOn: true,
  redundant: true,
  caughtUp: true,
  settled: true,
  bothActive: true,
  runCommand: true,
  see: true,
  until: true,
  read: true,
  state: true,
  rest: true,
  observe: true,
  writerReturns: true,
  prepare: true,
  cutOffMachine: true,
} satisfies Record<keyof Stage, true>);

/**
 * Finds typos such as `stage.basline()` in a scenario's `run` function, and returns a message for each. It
 * searches the source text, because calling `run` could have side effects, so it misses indirect uses of the
 * stage.
 */
export function unknownStageMembers({ run }: Pick<Scenario, 'run'>): string[] {
  return [...new Set(membersUsedIn(run.toString()))]
    .filter((word) => !stageMembers.includes(word))
    .map((word) => `run: a stage has no ${inQuotes(word)}; ${didYouMean(word, stageMembers)}`);
}

function membersUsedIn(source: string): string[] {
  // run({ inject, heal: mend }) { ... }
  const destructured = /^[^(]*\(\s*\{([^{}[\]()]*)\}/.exec(source)?.[1];
  if (destructured !== undefined)
    return destructured
      .split(',')
      .map((part) => part.trim().split(/[\s:=]/)[0] ?? '')
      .filter((word) => /^[\w$]+$/.test(word));
  // run(stage) { stage.inject(...) }, or stage => ...
  const parameter = /^(?:async\s+)?(?:function\b[^(]*|[\w$]*\s*(?=\())?\(?\s*([\w$]+)\s*(?:\)|=>)/.exec(
    source,
  )?.[1];
  if (parameter === undefined) return [];
  const uses = source.matchAll(
    new RegExp(`(?<![\\w$.'"])${parameter.replaceAll('$', '\\$')}\\.([\\w$]+)`, 'g'),
  );
  return [...uses].map(([, word = '']) => word);
}
