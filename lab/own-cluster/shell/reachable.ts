import { groupBy } from '../../util/group-by.ts';
import { statementsOf, type Line, type Source } from '../source.ts';
import { readScript } from './read-script.ts';

/** Matches the first line of a script for an interpreter other than a shell. */
const otherInterpreter = /^#!(?!.*\b(?:ba|da)?sh\b)/;

/**
 * Returns the statements of a script without those that never run, such as the body of a function that
 * nothing calls.
 * @param all the user's scripts, any of which may call a function of this one
 */
export function reachableStatementsOf(script: Source, all: readonly Source[]): Line[] {
  const statements = statementsOf(script);
  if (otherInterpreter.test(script.text)) return statements;
  const { commands, gaps } = readScript(script.text);
  const wordsElsewhere = new Set(
    all.filter(({ text }) => text !== script.text).flatMap(({ text }) => text.split(/[^\w-]+/)),
  );
  const mayBeCalledElsewhere = commands.some(
    ({ uncalledFunction }) => uncalledFunction !== undefined && wordsElsewhere.has(uncalledFunction),
  );
  if (gaps.length > 0 || mayBeCalledElsewhere) return statements;
  const byLine = groupBy(commands, ({ line }) => String(line));
  return statements.filter(
    ({ at }) => byLine.get(String(at.line))?.every(({ runs }) => runs === 'never') !== true,
  );
}
