// Turns the edits of a collected file into a command that edits the real file in place. The command names a line
// by its keyword and shows only the words that change, because the rest may hold a secret, or differ between servers.
import { diffArrays } from 'diff';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { secretStandIn } from '../../util/text/secrets.ts';
import { CannotEdit } from '../formats/edit.ts';
import { linesOf, type Line, type Source } from '../source.ts';
import { allOf } from './part.ts';

/** How many lines of a file match a pattern, which grep -E and JavaScript read alike. */
export interface Count {
  pattern: string;
  lines: number;
}

export interface LineEdits {
  command: string;
  /** What the command relies on. */
  before: Count[];
  after: Count[];
}

/** What happens to one line. */
interface LineEdit {
  /** The commands of sed, without an address. */
  substitutions: string[];
  /** The patterns of what they replace, or of what they would repeat. */
  reads: string[];
  /** The patterns of what they write. */
  writes: string[];
}

const outsideComments = '^[^#!]*';
const endOfWord = String.raw`(\s|[#!]|$)`;

const wordsOf = (text: string): string[] => text.match(/\s*\S+/g) ?? [];
const codeOf = (line: string): string => line.replace(/(?:^|\s)[#!].*|#.*/, '');

function patternOf(text: string): string {
  const escaped = text.trim().replaceAll(/[$()*+.?[\\^{|]/g, String.raw`\$&`);
  return escaped.replaceAll(/\s+/g, String.raw`\s+`);
}

const anywhere = (pattern: string): string => String.raw`${outsideComments}\b${pattern}`;

export function countIn(text: string, pattern: string): number {
  const expression = new RegExp(pattern);
  return text.split('\n').filter((line) => expression.test(line)).length;
}

export function countsCommand(path: string, counts: readonly Count[]): string {
  const file = shellQuote(path);
  return allOf(
    ...counts.map(({ pattern, lines }) => `test "$(grep -Ec ${shellQuote(pattern)} ${file})" = ${lines}`),
  );
}

/**
 * @param edited has the number of the original line for each of its `lines`
 * @returns undefined if the file does not change
 * @throws CannotEdit if the command would have to show a secret
 */
export function lineEditsOf(path: string, original: Source, edited: Source): LineEdits | undefined {
  const lines = linesOf(original);
  const newLines = Map.groupBy(linesOf(edited), ({ at }) => at.line);
  const lookups: string[] = [];
  const scripts: string[] = [];
  const [reads, writes] = [new Set<string>(), new Set<string>()];
  for (const [n, { text, at }] of lines.entries()) {
    const now = newLines.get(at.line)?.map((each) => each.text) ?? [];
    const edit = lineEditOf(text, now);
    if (edit === undefined) continue;
    const { keyword, nth } = placeOf(lines, n, now[0] ?? '');
    let address = keyword === undefined ? "'$'" : shellQuote(`/${keyword.replaceAll('/', String.raw`\/`)}/`);
    if (keyword !== undefined && nth !== undefined) {
      const name = `line${lookups.length + 1}`;
      lookups.push(
        `${name}=$(grep -En ${shellQuote(keyword)} ${shellQuote(path)} | sed -n '${nth}s/:.*//p')`,
      );
      address = `"\${${name}:?}"`;
    }
    // Two quoted parts in a row are joined, for the reader's sake.
    scripts.push(...edit.substitutions.map((each) => (address + shellQuote(` ${each}`)).replace("'' ", ' ')));
    for (const pattern of [keyword ?? [], ...edit.reads].flat()) reads.add(pattern);
    for (const pattern of edit.writes) writes.add(pattern);
  }
  if (scripts.length === 0) return undefined;
  const sed = ['sed -i -E --follow-symlinks', ...scripts.map((each) => `-e ${each}`), shellQuote(path)];
  const command = [...lookups, sed.join(' \\\n  ')].join('\n');
  if (command.includes(secretStandIn))
    throw new CannotEdit(`The command for ${path} would have to show a secret.`);
  const countsIn = ({ text }: Source, patterns: ReadonlySet<string>): Count[] =>
    [...patterns].map((pattern) => ({ pattern, lines: countIn(text, pattern) }));
  return { command, before: countsIn(original, reads), after: countsIn(edited, writes) };
}

/**
 * Says how sed finds a line: by the pattern of its keyword, or else at the end of the file. `nth` is set if the
 * keyword alone is not enough, because other lines have it too, or may get it.
 */
function placeOf(lines: readonly Line[], index: number, changed: string): { keyword?: string; nth?: number } {
  const text = lines[index]?.text ?? '';
  if (changed === text && lines.slice(index + 1).every((each) => each.text.trim() === '')) return {};
  const keyword = String.raw`^\s*${keywordPatternOf(text)}`;
  const expression = new RegExp(keyword);
  const same = lines.flatMap((each, n) => (expression.test(each.text) ? n : []));
  return same.length === 1 && expression.test(changed)
    ? { keyword }
    : { keyword, nth: same.indexOf(index) + 1 };
}

function keywordPatternOf(line: string): string {
  const [keyword = ''] = /[\w-]+|\S/.exec(line) ?? [];
  return /\w$/.test(keyword) ? `${keyword}([^a-z_-]|$)` : patternOf(keyword);
}

const substitution = (find: string, replacement: string, nth = 1): string =>
  `s@${find.replaceAll('@', String.raw`\@`)}@${replacement}@${nth === 1 ? '' : nth}`;

const literal = (text: string): string =>
  text.replaceAll(/[\\&@]/g, String.raw`\$&`).replaceAll('\n', String.raw`\n`);

/** @param now the lines that have taken the place of this one */
function lineEditOf(line: string, now: readonly string[]): LineEdit | undefined {
  const [first = '', ...below] = now;
  if (first === line && below.length === 0) return undefined;
  const before = wordsOf(codeOf(line));
  // If words have moved to the lines below, these are part of the replacement.
  const isSplit = wordsOf(codeOf(first)).length < before.length;
  const edit = replacedWords(before, wordsOf(isSplit ? now.map(codeOf).join('\n') : codeOf(first)));
  const added = isSplit ? [] : below;
  const options = added.filter((each) => /\w/.test(each));
  return {
    substitutions: [
      ...edit.substitutions,
      ...(added.length === 0 ? [] : [substitution('$', literal(`\n${added.join('\n')}`))]),
    ],
    reads: [...edit.reads, ...options.map((each) => anywhere(keywordPatternOf(each)))],
    writes: [...edit.writes, ...options.map((each) => anywhere(patternOf(each) + endOfWord))],
  };
}

/** The substitutions go from right to left, so that none changes what the next one counts. */
function replacedWords(before: readonly string[], after: readonly string[]): LineEdit {
  const edit: LineEdit = { substitutions: [], reads: [], writes: [] };
  for (const { at, removed, added } of differencesOf(before, after)) {
    // An option's name comes before its value. New words are placed by the next one, as the last may be a secret.
    const isInsertion = removed === '' && at < before.length;
    const from = isInsertion ? at : Math.max(0, at - 1);
    const context = isInsertion || at === 0 ? '' : (before[from] ?? '');
    const [old, fresh] = isInsertion ? [before[at] ?? '', added + (before[at] ?? '')] : [removed, added];
    const space = /^\s*/.exec(context + old)?.[0] ?? '';
    const find = patternOf(context + old) + endOfWord;
    const nth = before.slice(0, from).join('').concat(' ').match(new RegExp(find, 'g'))?.length ?? 0;
    const text = (context + fresh).replace(space, '');
    edit.substitutions.unshift(substitution(find, String.raw`${literal(text)}\1`, nth + 1));
    const written = (isInsertion ? added : context + fresh).split('\n').filter((each) => /\w/.test(each));
    edit.writes.push(...written.map((each) => anywhere(patternOf(each) + endOfWord)));
    const either = `(${patternOf(context + old)}|${patternOf(context + fresh)})${endOfWord}`;
    edit.reads.push(anywhere(isInsertion ? keywordPatternOf(added) : either));
  }
  return edit;
}

interface Difference {
  /** The index of the first word that it concerns. */
  at: number;
  removed: string;
  added: string;
}

function differencesOf(before: readonly string[], after: readonly string[]): Difference[] {
  const differences: Difference[] = [];
  let open: Difference | undefined;
  let at = 0;
  for (const { added, removed, value } of diffArrays([...before], [...after])) {
    if (!added && !removed) open = undefined;
    else {
      if (open === undefined) differences.push((open = { at, removed: '', added: '' }));
      open[added ? 'added' : 'removed'] += value.join('');
    }
    if (!added) at += value.length;
  }
  return differences;
}
