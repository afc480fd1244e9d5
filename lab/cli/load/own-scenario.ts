import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { z } from 'zod';
import { nearest } from '../../util/input/did-you-mean.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { capabilities } from '../../provider.ts';
import { Harm } from '../../results/harms.ts';
import { scenarioFiles, type Scenario, whyUnsuited } from '../../scenario.ts';
import { checkedExport, ownExports, type OwnExports } from './own-file.ts';
import { isPath } from './is-path.ts';
import { oneOf, strictShape } from '../../util/input/strict-schema.ts';
import { stacks } from '../registry/stacks.ts';
import { scenarioNamed, scenarios } from '../registry/scenarios.ts';
import type { AnySpec } from '../../run/cluster/spec.ts';
import { whyNoLoad } from '../../stack/application-settings.ts';
import { resolveSettings } from '../../stack/settings.ts';

const stackNames = stacks.map(({ name }) => name);
const nonEmptyText = z.string().min(1, 'must not be empty');
const functionSchema = (what: string): z.ZodType =>
  z.custom((value) => typeof value === 'function', `expected a function: ${what}`);

/** Validates a scenario from a user's file, which was not type-checked. */
const OwnScenario = strictShape({
  name: z.string().regex(/^[a-z0-9][a-z0-9-]{0,40}$/, 'lower-case letters, digits and hyphens'),
  title: nonEmptyText,
  question: nonEmptyText,
  needs: z.array(oneOf(capabilities)),
  unsuited: functionSchema('it returns why the scenario does not apply to a cluster').optional(),
  stepsInWords: z.array(z.string()).optional(),
  run: functionSchema('it performs the steps of the scenario'),
  withoutModel: strictShape({
    breaks: oneOf(['active', 'standby', 'all', 'named']),
    needsPeer: z.literal(true).optional(),
    faults: functionSchema('it returns a fault of each kind').optional(),
    cutsOff: functionSchema('it names the server that is cut off').optional(),
  }).optional(),
  checks: z
    .array(
      z.looseObject({
        name: nonEmptyText,
        harm: Harm.optional(),
        judge: functionSchema('it returns a verdict'),
      }),
    )
    .min(1, 'without a check every run is unknown'),
});

/** @param text name of a built-in scenario, or path of a file that exports one */
export async function scenarioFrom(text: string, cwd: string): Promise<Scenario> {
  if (isPath(text)) return await loadScenario(resolve(cwd, text));
  const names = scenarios.map(({ name }) => name);
  const [stack] = nearest(text, stackNames);
  // `lab scenario` also accepts a stack name as an argument, so suggest a stack if no scenario name is close.
  if (stack !== undefined && !names.includes(text) && nearest(text, names).length === 0)
    throw new UsageError(`unknown scenario or stack ${inQuotes(text)}`, `did you mean ${stack}?`);
  return scenarioNamed(text);
}

/** The scenarios that a pattern such as `kill-*` matches. @throws UsageError if there are none */
function scenariosLike(pattern: string): Scenario[] {
  const expression = new RegExp(`^${RegExp.escape(pattern).replaceAll('\\*', '.*')}$`);
  const found = scenarios.filter(({ name }) => expression.test(name));
  if (found.length > 0) return found;
  throw new UsageError(`no scenario matches '${pattern}'`, "see 'lab list scenarios'");
}

export interface ScenarioSelection {
  /** Scenarios given by name or file. Each must apply to the cluster. */
  named: Scenario[];
  /** Scenarios matched by a pattern. They are skipped if they do not apply to the cluster. */
  matched: Scenario[];
  /** A stack that was given among the scenarios. */
  stack: string | undefined;
}

/** Reads the arguments of `lab scenario`: names, files, patterns, and perhaps the name of a stack. */
export async function selectScenarios(words: readonly string[], cwd: string): Promise<ScenarioSelection> {
  const [stack, ...more] = words.filter((word) => stackNames.includes(word));
  if (more.length > 0)
    throw new UsageError('scenarios run on one stack at a time', `e.g. --stack ${stack ?? ''}`);
  const rest = words.filter((word) => word !== stack);
  if (rest.length === 0)
    throw new UsageError('no scenario given', `e.g. 'lab scenario hard-halt --stack ${stack ?? ''}'`);
  const isPattern = (word: string): boolean => word.includes('*') && !isPath(word);
  return {
    named: await Promise.all(rest.filter((word) => !isPattern(word)).map((word) => scenarioFrom(word, cwd))),
    matched: rest.filter(isPattern).flatMap(scenariosLike),
    stack,
  };
}

/**
 * Loads the `scenario` that a file exports.
 * @throws UsageError if there is no such file, it cannot be loaded, or the scenario is invalid
 */
export async function loadScenario(file: string, exported?: OwnExports): Promise<Scenario> {
  exported ??= await ownExports(file);
  const scenario = checkedExport(file, 'scenario', exported, OwnScenario) as Scenario;
  scenarioFiles.set(scenario, { path: file, changedMs: statSync(file).mtimeMs });
  return scenario;
}

type Cluster = Pick<AnySpec, 'stack' | 'settings'>;

/** @throws UsageError if the scenario does not apply to the cluster; the hint lists suitable stacks */
export function ensureSuited(scenario: Scenario, { stack, settings }: Cluster): void {
  const noLoad = whyNoLoad(stack, settings);
  if (noLoad !== undefined)
    throw new UsageError(`--load does not apply to ${stack.name}: ${noLoad}`, 'use --client instead');
  const reason = whyUnsuited(scenario, { stack, settings });
  if (reason === undefined) return;
  const message = `${scenario.name} does not apply to ${stack.name}: ${reason}`;
  if (stack.project !== undefined) {
    const names = scenarios
      .filter((each) => whyUnsuited(each, { stack, settings }) === undefined)
      .map(({ name }) => name);
    throw new UsageError(message, `use steps in YAML, or one of these: ${names.join(', ')}`);
  }
  const suited = stacks.filter((other) => {
    const defaults = resolveSettings(other, {});
    return scenario.unsuited?.({ stack: other, settings: defaults }) === undefined;
  });
  throw new UsageError(
    message,
    suited.length === 0
      ? 'it applies to none of the stacks'
      : `use it with --stack ${suited.map((each) => each.name).join(' or --stack ')}`,
  );
}
