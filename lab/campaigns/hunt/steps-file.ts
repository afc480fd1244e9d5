import { basename, dirname } from 'node:path';
import { Document, isSeq, type YAMLMap } from 'yaml';
import { z } from 'zod';
import { scenarioOf } from './scenario.ts';
import { actionNames } from './step-faults.ts';
import { OwnStep, stepInWords, type Step } from '../../results/hunts/hunt-steps.ts';
import type { Scenario } from '../../scenario.ts';
import { readConfigFile } from '../../util/input/config-file.ts';
import { didYouMean } from '../../util/input/did-you-mean.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { oneOf, strictShape } from '../../util/input/strict-schema.ts';
import { readYaml, yamlErrorOf } from '../../util/input/yaml.ts';

const StepsFile = strictShape({
  title: z.string().min(1).optional(),
  expect: oneOf(['outage', 'no-takeover']).optional(),
  steps: z.array(OwnStep).min(1).max(50),
});

/** Reads a scenario that is written as steps in YAML. @throws UsageError with the line of a mistake */
export async function readStepsFile(file: string, builtIn: readonly Scenario[]): Promise<Scenario> {
  const { value, lineOf } = readYaml((await readConfigFile(file, file)) ?? '', file);
  const parsed = StepsFile.safeParse(value);
  if (!parsed.success)
    throw yamlErrorOf(parsed.error.issues[0], lineOf, (path) =>
      Object.keys((path.length === 0 ? StepsFile : OwnStep).shape),
    );
  for (const [n, { do: action, command, mayFail, with: options }] of parsed.data.steps.entries()) {
    const line = lineOf(['steps', n, 'do']);
    if (!actionNames.includes(action))
      throw new UsageError(`${line}: unknown action ${inQuotes(action)}`, didYouMean(action, actionNames));
    if (action === 'move' && parsed.data.expect === 'no-takeover')
      throw new UsageError(
        `${line}: a move is a takeover, but the file expects none`,
        'remove one of the two',
      );
    const hint = 'for example: { do: run, on: active, command: exportfs -ra }';
    if (action === 'run' && (command === undefined || options !== undefined))
      throw new UsageError(`${line}: run takes a command, and no options`, hint);
    if (action !== 'run' && (command !== undefined || mayFail !== undefined))
      throw new UsageError(`${line}: only run takes command and mayFail`, hint);
  }
  return scenarioOf({ name: nameOf(file, builtIn), ...parsed.data });
}

/**
 * Names a scenario after its file. A scenario.yaml is named after its folder, if that name is valid and no
 * built-in scenario has it.
 */
function nameOf(file: string, builtIn: readonly Scenario[]): string {
  const [fileName = '', folder = ''] = [basename(file).replace(/\.ya?ml$/i, ''), basename(dirname(file))].map(
    (each) => each.toLowerCase().replace(/[^a-z0-9]+/g, '-'),
  );
  const isFolderNameUsable = /^\w.{0,40}$/.test(folder) && !builtIn.some(({ name }) => name === folder);
  return fileName === 'scenario' && isFolderNameUsable ? folder : fileName;
}

/** Returns the YAML text of a steps file, with one line for each step. */
export function stepsFileText(steps: readonly Step[], title?: string): string {
  const document = new Document({ title, steps }, { aliasDuplicateObjects: false });
  const list = document.get('steps');
  for (const [n, step] of steps.entries())
    if (isSeq<YAMLMap>(list))
      Object.assign(list.items[n] ?? {}, { flow: true, comment: ` ${stepInWords(step)}` });
  return document.toString({ lineWidth: 0 });
}
