import { resolve } from 'node:path';
import { nightlyFile } from '../../nightly/config.ts';
import type { OwnStack } from '../../run/lab-folder.ts';
import type { Scenario } from '../../scenario.ts';
import type { Stack } from '../../stack.ts';
import { scenarios, stacks } from '../registry.ts';
import { isPath } from '../scenarios/own-file.ts';
import { loadScenario } from '../scenarios/own-scenario.ts';
import { stackFrom, type ChosenStack } from '../scenarios/own-stack.ts';
import { ensureTrusted } from '../scenarios/trusted-file.ts';
import type { NightRequest } from './night-request.ts';
import type { CliContext } from '../context.ts';

interface NightParts {
  /** With the name of each stack and scenario instead of its file. */
  request: NightRequest;
  stacks: readonly Stack[];
  scenarios: readonly Scenario[];
  /** By name. */
  ownStacks: ReadonlyMap<string, OwnStack>;
}

/**
 * Loads the stacks and scenarios that nightly.yaml and the command line name by their files.
 * @param file path of nightly.yaml, if it is not the usual one
 * @throws UsageError if one cannot be loaded
 */
export async function withOwnParts(
  request: NightRequest,
  context: CliContext,
  file = nightlyFile,
): Promise<NightParts> {
  const { cwd } = context;
  const { read, choice } = request;
  const { config } = read;
  const own = { stacks: new Map<string, ChosenStack>(), scenarios: new Map<string, Scenario>() };

  const stackName = async (text: string, namedIn?: string): Promise<string> => {
    if (!isPath(text)) return text;
    const path = resolve(cwd, text);
    const chosen = own.stacks.get(path) ?? (await stackFrom(text, context, namedIn));
    own.stacks.set(path, chosen);
    return chosen.stack.name;
  };
  const scenarioName = async (text: string, namedIn?: string): Promise<string> => {
    if (!isPath(text)) return text;
    const path = resolve(cwd, text);
    if (namedIn !== undefined)
      ensureTrusted(resolve(cwd, namedIn), text, `if you trust it, name it on the command line: ${text}`);
    const scenario = own.scenarios.get(path) ?? (await loadScenario(path));
    own.scenarios.set(path, scenario);
    return scenario.name;
  };

  const chosen = {
    ...(choice.stacks === undefined ? {} : { stacks: await inOrder(choice.stacks, stackName) }),
    ...(choice.scenarios === undefined ? {} : { scenarios: await inOrder(choice.scenarios, scenarioName) }),
  };
  const entries = await inOrder(config.stacks ?? [], async (entry) =>
    typeof entry === 'string'
      ? await stackName(entry, file)
      : {
          ...entry,
          stack: await stackName(entry.stack, file),
          ...(entry.scenarios === undefined
            ? {}
            : { scenarios: await inOrder(entry.scenarios, (each) => scenarioName(each, file)) }),
        },
  );
  // Without a list, all built-in scenarios run.
  const listed =
    config.scenarios ?? (own.scenarios.size === 0 ? undefined : scenarios.map(({ name }) => name));
  const changed = {
    ...config,
    ...(config.stacks === undefined ? {} : { stacks: entries }),
    ...(listed === undefined ? {} : { scenarios: await inOrder(listed, (each) => scenarioName(each, file)) }),
  };
  return {
    request: { ...request, read: { ...read, config: changed }, choice: { ...choice, ...chosen } },
    stacks: [...stacks, ...[...own.stacks.values()].map(({ stack }) => stack)],
    scenarios: [...scenarios, ...own.scenarios.values()],
    ownStacks: new Map(
      [...own.stacks.values()].flatMap(({ stack, ownStack }) =>
        ownStack === undefined ? [] : [[stack.name, ownStack] as const],
      ),
    ),
  };
}

/** Like Promise.all, but one after the other: two loads of one file would be two stacks. */
async function inOrder<T, Result>(
  list: readonly T[],
  change: (each: T) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (const each of list) results.push(await change(each));
  return results;
}
