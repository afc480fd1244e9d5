import type { Instructions, Tuning } from '../../lab/results/tuning.ts';
import { asSentence } from '../../lab/util/text/sentence.ts';
import { group, line, listing, paragraph, paragraphs, section } from '../document/blocks.ts';
import { except, only } from '../document/formats.ts';
import type { Content } from '../document/model.ts';
import { code, fileLink } from '../document/text.ts';
import { setOptions } from '../run/advice-words.ts';
import { planSections } from './plan.ts';

/** How to apply a tuning. A terminal only says what the patch alone does not do. */
export function instructionSections(tuning: Tuning): Content {
  const { instructions } = tuning;
  if (instructions === null) return [];
  const lacking = lackingChanges(instructions);
  return [
    only('terminal', group(lacking)),
    except('terminal', [
      patchSection(instructions),
      section('Changes that the patch lacks', lacking, { id: 'unpatched' }),
    ]),
    planSections(tuning),
  ];
}

export function lackingChanges({ unpatched }: Instructions): Content {
  return paragraphs(unpatched.map(({ change, why }) => `Not in the patch: ${change}. ${asSentence(why)}`));
}

function patchSection({ diff, set }: Instructions): Content {
  if (diff === '') return [];
  const howToApply = paragraph([
    ['Apply ', fileLink('tune.patch', 'tune.patch'), ' in the folder of your files, '],
    ['with ', code('git apply'), ' or ', code('patch -p1'), '. It changes no server.'],
    set.length > 0 && [' The twin of the patched files also needs ', code(setOptions(set)), '.'],
  ]);
  return section('Patch', [howToApply, listing('diff', diff.split(/\r?\n/))], { id: 'patch' });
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
