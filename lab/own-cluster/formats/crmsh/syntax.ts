// The syntax of `crm configure show`, and of the input of crmsh. shell/syntax.ts parses the scripts that call crm.
import { continuedLinesOf, joinedLine, type ContinuedLines, type Line, type Token } from '../../source.ts';
import { asOneToken, wordsIn } from '../tokens.ts';

export interface Statement extends Line {
  /** Without quotes. */
  words: Token[];
}

/**
 * Matches the prefix of a statement: `crm configure`, `configure` in a file for crm -f, or crmsh's prompt.
 */
const prefix = /^[ \t]*(?:(?:(?:sudo )?crm(?: -[\w-]+)* )?configure\b|crm\([^)]*\)configure#)[ \t]*/;

export const withoutPrefix = (line: string): string => line.replace(prefix, '');

/** crmsh has words such as #uname. */
const comment = /^\s*#(?!uname|kind|id\b)/;
const uncommented = (line: string): string => (comment.test(line) ? '' : line);

/** Unlike in a shell, signs such as & and ; are ordinary characters. */
const word = /(?:"(?:[^"\\]|\\.)*"|'[^']*'|\\.|\S)+/g;

/** Matches the rest of a long line that a mail program or web page has wrapped. */
const wrapped = /^(?:[\w$-]+=|(?:params|meta|op)\s)/;

/** @param lines without prefixes */
export function parseCrmsh(lines: readonly Line[]): Statement[] {
  const statements: Statement[] = [];
  for (const parts of continuedLinesOf(lines, uncommented)) {
    const { text, at } = joinedLine(parts);
    const words = wordsOf(parts);
    const last = statements.at(-1);
    if (last === undefined || !wrapped.test(text)) statements.push({ text, at, words });
    else {
      last.text += ` ${text}`;
      for (const each of words) last.words.push(each);
    }
  }
  return statements;
}

/** crmsh takes a comment at the end of a statement for options without values, which have no effect. */
function wordsOf(parts: ContinuedLines): Token[] {
  const words = wordsIn(asOneToken(parts), word);
  const lastLine = parts.at(-1)?.from ?? 0;
  const end = words.findIndex(({ text, from }) => from >= lastLine && comment.test(text));
  return (end < 0 ? words : words.slice(0, end)).map((each) => ({
    ...each,
    text: each.text.replace(/["']/g, ''),
  }));
}
