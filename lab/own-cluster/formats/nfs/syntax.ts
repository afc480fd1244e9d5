// The syntax of nfs.conf(5).
import { continuedLinesOf, type Line, type Token } from '../../source.ts';
import { asOneToken, restAfter } from '../tokens.ts';

/** The head of a section, an option, or a line that is neither. Names are in lower case. */
export interface NfsLine extends Token {
  section: string;
  isHead: boolean;
  /** The value includes its quotes. */
  option?: { name: string; value: Token };
}

/** A semicolon after a value begins a comment, unless it is in quotes. */
function withoutComment(value: Token): Token {
  const text = /^(?:"[^"]*"|'[^']*'|[^;]*)/.exec(value.text)?.[0].trimEnd() ?? '';
  return { ...value, text, to: value.from + text.length };
}

/** @param firstSection the section that includes this file */
export function parseNfsConf(lines: readonly Line[], firstSection = ''): NfsLine[] {
  let section = firstSection;
  const statements = continuedLinesOf(lines).map(asOneToken);
  return statements
    .filter(({ text }) => !text.startsWith(';'))
    .map((line) => {
      const [, opened] = /^\s*\[\s*([\w-]+).*\]$/.exec(line.text) ?? [];
      section = opened?.toLowerCase() ?? section;
      const [head = '', name] = /^\s*([\w.-]+)\s*=\s*/.exec(line.text) ?? [];
      const option = name && { name: name.toLowerCase(), value: withoutComment(restAfter(line, head)) };
      return { ...line, section, isHead: opened !== undefined, ...(option && { option }) };
    });
}
