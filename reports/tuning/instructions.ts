import type { Instructions, OperatorStep, Tuning } from '../../lab/results/tuning.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { asSentence } from '../../lab/util/text/sentence.ts';
import { group, line, list, listing, paragraph, paragraphs, section } from '../document/blocks.ts';
import { except, only } from '../document/formats.ts';
import type { Content, Text } from '../document/model.ts';
import { code, fileLink, strong, styled } from '../document/text.ts';
import { setOptions } from '../run/advice-words.ts';

/** How to apply a tuning. A terminal only says what the patch alone does not do. */
export function instructionSections({ instructions }: Tuning): Content {
  if (instructions === null) return [];
  const { needs, commands } = instructions;
  const steps = `Before the patch, your servers need ${counted(needs.length, 'step')}, which the report lists.`;
  const lacking = lackingChanges(instructions);
  return [
    only(
      'terminal',
      group([needs.length > 0 && paragraph(`${steps} The cluster may not start otherwise.`), lacking]),
    ),
    except('terminal', [
      section('Do this first', stepList(needs), { id: 'needs' }),
      patchSection(instructions),
      section('Changes that the patch lacks', lacking, { id: 'unpatched' }),
      section('Commands for the running cluster', stepList(commands), { id: 'commands' }),
    ]),
  ];
}

export function lackingChanges({ unpatched }: Instructions): Content {
  return paragraphs(unpatched.map(({ change, why }) => `Not in the patch: ${change}. ${asSentence(why)}`));
}

function patchSection({ diff, set }: Instructions): Content {
  if (diff === '') return [];
  const howToApply = paragraph([
    ['Apply ', fileLink('tune.patch', 'tune.patch'), ' in the folder of your files, '],
    ['with ', code('git apply'), ' or ', code('patch -p1'), '.'],
    set.length > 0 && [' The twin of the patched files also needs ', code(setOptions(set)), '.'],
  ]);
  return section('Patch', [howToApply, listing('diff', diff.split(/\r?\n/))], { id: 'patch' });
}

export function stepText({ on, restarts, why }: OperatorStep): Text {
  return [
    [strong(`On ${on}.`), ' ', why && `${why} `],
    restarts === null ? 'This restarts nothing.' : styled('bad', `This restarts ${restarts}.`),
  ];
}

function stepList(steps: readonly OperatorStep[]): Content {
  const items = steps.map((step) => [stepText(step), listing('command', step.command.split('\n'))]);
  return list(items, { marker: 'number' });
}

/** A built-in stack has no files to patch. */
export function settingsSection({ path, instructions }: Tuning): Content {
  if (path !== null || instructions === null) return [];
  const options = setOptions(instructions.set);
  return [
    only('terminal', line(`Settings: ${options}`)),
    except('terminal', section('Settings', listing('command', [options]), { id: 'settings' })),
  ];
}
