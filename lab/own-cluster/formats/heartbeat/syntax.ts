// The syntax of ha.cf and haresources.
import { codeLinesOf, continuedLinesOf, type Line, type Token } from '../../source.ts';
import { asOneToken, restAfter, wordsIn } from '../tokens.ts';

export interface Directive {
  /** The first word, as it is written. */
  keyword: string;
  /** In lower case, because heartbeat ignores the case. */
  name: string;
  value: Token;
}

/** A backslash does not continue a line, and a comma separates values, but does not end the name. */
export function parseHaCf(lines: readonly Line[]): Directive[] {
  return codeLinesOf(lines).flatMap((line) => {
    const [head = '', keyword] = /^(\S+)[\s,]*/.exec(line.text) ?? [];
    return keyword === undefined
      ? []
      : { keyword, name: keyword.toLowerCase(), value: restAfter(line, head) };
  });
}

/** Returns the lines of haresources. Only white space separates their words, also within quotes. */
export function parseHaresources(lines: readonly Line[]): { node: Token; resources: Token[] }[] {
  return continuedLinesOf(lines).flatMap((parts) => {
    const [node, ...resources] = wordsIn(asOneToken(parts), /\S+/g);
    return node === undefined ? [] : { node, resources };
  });
}
