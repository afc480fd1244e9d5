// The statements of crmsh and the commands of a shell script, as words that know their places.
import { indentAt, insert, lineEnd, lineStart, replace, type Span, type Splice } from './splice.ts';

export interface Word extends Span {
  /** Without quotes. */
  text: string;
}

export type Statement = [Word, ...Word[]];

const comment = String.raw`(?<![^\s;])#(?!uname|kind|id\b).*`;
const word = String.raw`(?:"(?:[^"\\\n]|\\[^])*"|'[^'\n]*'|\\.|[^\s;&|<>\\])+`;
const token = new RegExp(String.raw`\\[ \t]*\n|(?<end>${comment}|\d*[<>].*|[\n;&|])|(?<word>${word})`, 'g');
/** Matches a prompt of a saved session, whose `#` starts no comment. */
const prompt = /^[ \t]*(?:\[[^\]\n]*\]|[\w.-]+@[^\s#$]*|crm\([^)\n]*\)\w*)[#$]/gm;

export function statementsIn(text: string): Statement[] {
  const statements: Word[][] = [[]];
  const withoutPrompts = text.replace(prompt, (found) => ' '.repeat(found.length));
  for (const { 0: found, index, groups } of withoutPrompts.matchAll(token)) {
    if (groups?.['end'] !== undefined) statements.push([]);
    if (groups?.['word'] === undefined) continue;
    statements.at(-1)?.push({ text: found.replace(/["']/g, ''), from: index, to: index + found.length });
  }
  return statements.filter((words): words is Statement => words.length > 0);
}

export const lastOf = (statement: Statement): Word => statement.at(-1) ?? statement[0];

export const isPair = ({ text }: Word): boolean => /^[\w$.-]+=/.test(text);

export function pairsNamed(words: readonly Word[], name: string): Word[] {
  return words.filter(({ text }) => text.startsWith(`${name}=`));
}

export function valueIn(words: readonly Word[], name: string): string | undefined {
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
export function newValue(text: string, pair: Word, name: string, value: string): Splice {
  const [, quote] = /^[^=]*=(["']).*\1$/.exec(text.slice(pair.from, pair.to)) ?? [];
  return replace(pair, quote === undefined ? pairText(name, value) : `${name}=${quote}${value}${quote}`);
}

/**
 * Adds words after a word. If an indented line is continued there, they get a line of their own, so that the
 * line, which may hold a password, does not change.
 */
export function wordsAfter(text: string, { from, to }: Word, words: string): Splice {
  const indent = indentAt(text, from);
  const end = lineEnd(text, to);
  const isContinued = text.slice(to, end).trim() === '\\';
  return isContinued && indent !== '' ? insert(end, `\n${indent}${words} \\`) : insert(to, ` ${words}`);
}

/** Returns what precedes a word in its line, such as an indentation, a prompt or `sudo`. */
export function textBefore(text: string, { from }: Word): string {
  return text.slice(lineStart(text, from), from);
}

export interface Clause {
  /** Undefined for the words before the first keyword. */
  keyword: Word | undefined;
  words: Word[];
}

/** Splits words at keywords such as `meta` and `op`. */
export function clausesOf(words: readonly Word[], keywords: readonly string[]): Clause[] {
  const clauses: Clause[] = [{ keyword: undefined, words: [] }];
  for (const each of words)
    if (keywords.includes(each.text)) clauses.push({ keyword: each, words: [] });
    else clauses.at(-1)?.words.push(each);
  return clauses;
}
