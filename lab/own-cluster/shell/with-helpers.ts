// Follows a script into the other scripts that it runs or sources.
import { linesOf, type Line, type Place, type Source } from '../source.ts';
import type { NumberedLine, PlacedCommand } from '../model/shell-command.ts';
import { readLines } from './read-script.ts';

export interface Followed {
  commands: PlacedCommand[];
  /** The places that lab could not follow, with the reason. */
  gaps: Line[];
  /** The other scripts that were followed. */
  helpers: Source[];
}

/**
 * @param scriptAt returns the shell script that a call at this place means by a path, if it is to be followed
 */
export function followWithHelpers(
  lines: readonly [Line, ...Line[]],
  scriptAt: (path: string, caller: Place) => Source | undefined,
): Followed {
  // The reader knows only numbers of lines, so the lines of all files are numbered consecutively.
  const places: Place[] = [];
  const numbered = (some: readonly Line[]): NumberedLine[] =>
    some.map(({ text, at }) => ({ text, line: places.push(at) }));
  const placeOf = (line: number): Place => places[line - 1] ?? lines[0].at;
  const helpers = new Map<Source, NumberedLine[]>();
  const { commands, gaps } = readLines(numbered(lines), 'always', ({ text, line }) => {
    const helper = scriptAt(text, placeOf(line));
    if (helper === undefined) return undefined;
    if (!helpers.has(helper)) helpers.set(helper, numbered(linesOf(helper)));
    return helpers.get(helper);
  });
  return {
    commands: commands.map((each) => ({ ...each, at: placeOf(each.line) })),
    gaps: gaps.map(({ text, line }) => ({ text, at: placeOf(line) })),
    helpers: [...helpers.keys()],
  };
}
