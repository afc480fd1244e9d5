// The nested blocks of drbd.conf and keepalived.conf, with their places in the text.
import { unreadable, type Place, type Span, type Token, type UnreadableError } from '../source.ts';
import { indentAt, indentStep, insert, lineEnd, linesBelow, type Splice } from './splice.ts';

/** An option, or a block with its braces. */
export interface BlockNode extends Span {
  /** With their quotes. */
  words: [Token, ...Token[]];
  at: Place;
  children: BlockNode[];
  /** The position after its opening brace; undefined for an option. */
  openedAt?: number;
  /** The place of its closing brace. */
  end?: Place;
}

export interface BlockTree {
  blocks: BlockNode[];
  /** The first brace that has no partner. */
  error: UnreadableError | undefined;
}

/** The blocks of keepalived and DRBD are at most five deep. */
const maxDepth = 50;

/**
 * @param tokens the words, the braces, and what ends an option
 * @param optionEnd what ends an option
 */
export function blockTreeOf(tokens: readonly Token[], optionEnd: ';' | '\n'): BlockTree {
  const blocks: BlockNode[] = [];
  const open: BlockNode[] = [];
  let current: BlockNode | undefined;
  let error: UnreadableError | undefined;
  for (const token of tokens) {
    const { text, at, from, to } = token;
    const siblings = open.at(-1)?.children ?? blocks;
    const next: BlockNode = { words: [token], at, children: [], from, to };
    if (text === '{' && open.length === maxDepth) {
      error ??= unreadable(at, 'the blocks are nested too deeply', 'add the missing }');
      break;
    }
    if (text === '{') open.push(Object.assign(siblings.at(-1) ?? next, { openedAt: to }));
    else if (text === '}') {
      const closed = open.pop();
      if (closed === undefined) error ??= unreadable(at, 'this } closes no block', 'remove it');
      else Object.assign(closed, { to, end: at });
    } else if (text === optionEnd) {
      if (current !== undefined && text === ';') current.to = to;
    } else if (current === undefined) {
      current = next;
      siblings.push(current);
    } else {
      current.words.push(token);
      current.to = to;
    }
    if (['{', '}', optionEnd].includes(text)) current = undefined;
  }
  const [unclosed] = open;
  if (unclosed !== undefined)
    error ??= unreadable(unclosed.at, `the block ${wordOf(unclosed, 0)} does not end`, 'add a }');
  return { blocks, error };
}

/** Returns a word without its quotes; empty if the block has fewer words. */
export const wordOf = ({ words }: BlockNode, index: number): string =>
  words[index]?.text.replace(/^(["'])([^]*)\1$/, '$2') ?? '';

export const blocksNamed = (blocks: readonly BlockNode[], ...names: string[]): BlockNode[] =>
  blocks.filter((each) => names.includes(wordOf(each, 0)));

export interface Nested<Block> {
  block: Block;
  /** The blocks that contain it, the outermost first. */
  parents: Block[];
}

/** Returns the blocks and options of all levels, in the order of the file. */
export function nestedBlocks<Block extends { children: Block[] }>(
  blocks: readonly Block[],
  parents: Block[] = [],
): Nested<Block>[] {
  return blocks.flatMap((block) => [
    { block, parents },
    ...nestedBlocks(block.children, [...parents, block]),
  ]);
}

/** Like `blocksNamed`, but at all levels. */
export function blocksWithin(blocks: readonly BlockNode[], ...names: string[]): BlockNode[] {
  return blocks.flatMap((each) => [
    ...blocksNamed([each], ...names),
    ...blocksWithin(each.children, ...names),
  ]);
}

/** Returns the span of an option's value, which is empty if it has none. */
export function valueSpan({ words }: BlockNode): Span {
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
  block: BlockNode,
  after: BlockNode | undefined,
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
