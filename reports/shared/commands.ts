import { facts, note } from '../document/blocks.ts';
import type { Content } from '../document/model.ts';
import { code, copyable } from '../document/text.ts';

/** A command that is undefined does not apply, and is left out. */
export type Command = readonly [purpose: string, command: string | undefined];

/** Lists commands that work on stored results. A page does not know where its reader keeps them. */
export function commandList(commands: readonly Command[]): Content {
  const given = commands.flatMap(([purpose, command]) =>
    command === undefined ? [] : [[purpose, copyable(command)] as const],
  );
  const whereToRun = [
    'If your results are not in ',
    code('./lab-results'),
    ', add ',
    code('--out <dir>'),
    '.',
  ];
  return given.length > 0 && [facts(given, 'commands'), note(whereToRun)];
}
