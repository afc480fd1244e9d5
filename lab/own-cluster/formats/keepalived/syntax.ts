// The syntax of keepalived.conf: blocks, options and lists.
import { withoutSecrets } from '../../../util/text/secrets.ts';
import { statementsOf, unreadable, type Line, type Option } from '../../source.ts';
import type { Section, Block } from '../../model/keepalived.ts';

/** keepalived's own blocks are at most five deep. */
const maxDepth = 50;

export function blocksOf(lines: Line[]): Block[] {
  const top: Block[] = [];
  const open: Block[] = [];
  const stripComment = (line: string): string => line.replace(/("[^"]*")|[#!].*/g, '$1');
  for (const { text, at } of statementsOf(lines, stripComment))
    for (const part of text.match(/[{}]|(?:"[^"]*"|[^{}])+/g) ?? []) {
      const siblings = open.at(-1)?.children ?? top;
      const [name = '', ...words] = part.trim().replace(/["']/g, '').split(/\s+/);
      const written = part.trim().replace(/^\S+\s*/, '');
      if (name === '{') {
        if (open.length >= maxDepth)
          throw unreadable(at, 'the blocks are nested too deeply', 'add the missing }');
        open.push(siblings.at(-1) ?? { name, value: '', written: '', at, children: [] });
      } else if (name === '}') {
        const closed = open.pop();
        if (closed === undefined) throw unreadable(at, 'this } closes no block', 'remove it');
        closed.end = at;
      } else if (name !== '') siblings.push({ name, value: words.join(' '), written, at, children: [] });
    }
  const [unclosed] = open;
  if (unclosed !== undefined)
    throw unreadable(unclosed.at, `the block ${unclosed.name} does not end`, 'add a }');
  return top;
}

export interface NestedBlock {
  block: Block;
  /** The blocks that contain it, the outermost first. */
  parents: Block[];
}

/** Returns the blocks and options of all levels, in the order of the file. */
export function nestedBlocks(blocks: readonly Block[], parents: Block[] = []): NestedBlock[] {
  return blocks.flatMap((block) => [
    { block, parents },
    ...nestedBlocks(block.children, [...parents, block]),
  ]);
}

/** Each line of a list, such as virtual_ipaddress, becomes an option with the name of that list. */
export function optionsOf(blocks: readonly Block[]): Option[] {
  return blocks.flatMap(({ name, value, at, children }) =>
    children.length === 0
      ? [{ name, value, at }]
      : children.map((each) => ({ name, value: `${each.name} ${each.value}`.trim(), at: each.at })),
  );
}

export function sectionsOf(blocks: readonly Block[], keyword: string): Section[] {
  return blocks.flatMap(({ name, value, at, children }, position) =>
    name === keyword ? { name: value, options: optionsOf(children), position, at } : [],
  );
}

/** Matches `$NAME` or `${NAME}`, and captures the name. keepalived replaces it only if the file defines it. */
export const parameterUse = /\$\{?(\w+)\}?/g;

/** Returns the values of the parameters that lines such as `$NAME=value` define. */
export function parametersOf(lines: readonly Line[]): Map<string, string> {
  const parameters = new Map<string, string>();
  for (const { text } of lines) {
    const [, name, value = ''] = /^\s*(?:@\S+\s+)?\$(\w+)\s*=(.*)/.exec(text) ?? [];
    if (name !== undefined) parameters.set(name, value.replace(/\s[#!].*|["']/g, '').trim());
  }
  return parameters;
}

/**
 * Replaces the no-break spaces of text that was copied from a web page. A file of keepalived keeps them, so
 * that keepalived can judge them, except where they would keep lab from recognising a secret.
 */
export function withPlainSpaces(text: string): string {
  const plain = (some: string): string => some.replaceAll('\u00a0', ' ');
  if (!text.includes('\u00a0')) return text;
  if (!/^[^\S\n]*(?:vrrp_instance|vrrp_script|global_defs)\s/m.test(text)) return plain(text);
  return text.replace(/\S.*/g, (line) => (withoutSecrets(plain(line)) === plain(line) ? line : plain(line)));
}
