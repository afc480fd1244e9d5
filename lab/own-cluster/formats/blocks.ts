// The nested blocks of drbd.conf and keepalived.conf, with their places in the text.
import { indentAt, indentStep, insert, lineEnd, linesBelow, type Span, type Splice } from './splice.ts';
import type { Word } from './words.ts';

/** An option, or a block with its braces. */
export interface Block extends Span {
  words: Word[];
  children: Block[];
  /** The position after its opening brace; undefined for an option. */
  openedAt?: number;
}

/**
 * @param tokens matches comments, words, braces, and what ends an option
 * @param end what ends an option
 */
function blocksIn(text: string, tokens: RegExp, end: string): Block[] {
  const top: Block[] = [];
  const open: Block[] = [];
  let current: Block | undefined;
  for (const { 0: token, index } of text.matchAll(tokens)) {
    const siblings = open.at(-1)?.children ?? top;
    const to = index + token.length;
    if (/^[#!]/.test(token)) continue;
    if (token === '{')
      open.push(
        Object.assign(siblings.at(-1) ?? { words: [], children: [], from: index, to }, { openedAt: to }),
      );
    else if (token === '}') Object.assign(open.pop() ?? {}, { to });
    else if (token === ';' && token === end && current !== undefined) current.to = to;
    if (['{', '}', end].includes(token)) {
      current = undefined;
      continue;
    }
    if (current === undefined) siblings.push((current = { words: [], children: [], from: index, to }));
    current.words.push({ text: token.replaceAll('"', ''), from: index, to });
    current.to = to;
  }
  return top;
}

export const drbdBlocks = (text: string): Block[] =>
  blocksIn(text, /#.*|"(?:[^"\\]|\\.)*"|[{};]|[^\s{};"#]+/g, ';');

export const keepalivedBlocks = (text: string): Block[] =>
  blocksIn(text, /[#!].*|"[^"\n]*"|[{}\n]|[^\s{}"#!]+/g, '\n');

export const blocksNamed = (blocks: readonly Block[], ...names: string[]): Block[] =>
  blocks.filter(({ words }) => names.includes(words[0]?.text ?? ''));

/** Returns the span of an option's value, which is empty if it has none. */
export function valueSpan({ words }: Block): Span {
  const to = words.at(-1)?.to ?? 0;
  return { from: words[1]?.from ?? to, to };
}

/** Returns true if nothing but a comment follows a position in its line. */
export function endsLine(text: string, at: number): boolean {
  return /^\s*(?:[#!].*)?$/.test(text.slice(at, lineEnd(text, at)));
}

/**
 * Adds lines to a block, after one of its children or else at its start. If the block is written in one
 * line, they join that line.
 */
export function addToBlock(
  text: string,
  block: Block,
  after: Block | undefined,
  lines: readonly string[],
): Splice {
  const at = after?.to ?? block.openedAt ?? block.to;
  if (!endsLine(text, at)) return insert(at, ` ${lines.map((line) => line.trim()).join(' ')}`);
  const model = (after ?? block.children[0])?.from;
  const isBelowHead = model !== undefined && text.slice(block.from, model).includes('\n');
  const indent = isBelowHead ? indentAt(text, model) : indentAt(text, block.from) + indentStep(text);
  return linesBelow(
    text,
    at,
    lines.map((line) => indent + line),
  );
}
