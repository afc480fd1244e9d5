// The words that statements of crmsh and commands of pcs have in common: pairs such as name=value, and clauses.
import type { Token, Span } from '../source.ts';
import { indentAt, insert, lineEnd, lineStart, replace, type Splice } from './splice.ts';

export const isPair = ({ text }: Token): boolean => /^[\w$.-]+=/.test(text);

export function pairsNamed(words: readonly Token[], name: string): Token[] {
  return words.filter(({ text }) => text.startsWith(`${name}=`));
}

export function valueIn(words: readonly Token[], name: string): string | undefined {
  return pairsNamed(words, name)
    .at(-1)
    ?.text.slice(name.length + 1);
}

/** Writes `name=value` for crmsh or the shell. Values of settings have no quotes and no `$`. */
export function pairText(name: string, value: string): string {
  return /^[\w.,:/%=+-]+$/.test(value) ? `${name}=${value}` : `${name}="${value}"`;
}

export function pairsText(values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map(([name, value]) => pairText(name, value))
    .join(' ');
}

/** Replaces the value of a pair, and keeps its quotes. */
export function newValue(text: string, pair: Token, name: string, value: string): Splice {
  const [, quote] = /^[^=]*=(["']).*\1$/.exec(text.slice(pair.from, pair.to)) ?? [];
  return replace(pair, quote === undefined ? pairText(name, value) : `${name}=${quote}${value}${quote}`);
}

/**
 * Adds words after a word. If an indented line is continued there, they get a line of their own, so that the
 * line, which may hold a password, does not change.
 */
export function wordsAfter(text: string, { from, to }: Token, words: string): Splice {
  const indent = indentAt(text, from);
  const end = lineEnd(text, to);
  const isContinued = text.slice(to, end).trim() === '\\';
  return isContinued && indent !== '' ? insert(end, `\n${indent}${words} \\`) : insert(to, ` ${words}`);
}

/** Returns what precedes a word in its line, such as an indentation, a prompt or `sudo`. */
export function textBefore(text: string, { from }: Span): string {
  return text.slice(lineStart(text, from), from);
}

export interface Clause {
  /** Undefined for the words before the first keyword. */
  keyword: Token | undefined;
  words: Token[];
}

/** Splits words at keywords such as `meta` and `op`. */
export function clausesOf(words: readonly Token[], keywords: readonly string[]): Clause[] {
  const clauses: Clause[] = [{ keyword: undefined, words: [] }];
  for (const each of words)
    if (keywords.includes(each.text)) clauses.push({ keyword: each, words: [] });
    else clauses.at(-1)?.words.push(each);
  return clauses;
}
