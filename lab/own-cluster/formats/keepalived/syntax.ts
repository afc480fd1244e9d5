// The syntax of keepalived.conf: blocks, options and lists.
import { withoutSecrets } from '../../../util/text/secrets.ts';
import type { Line, Option } from '../../source.ts';
import type { Section, Block } from '../../model/keepalived.ts';
import { tokensIn } from '../tokens.ts';
import { blockTreeOf, type BlockNode, type BlockTree } from '../blocks.ts';

/** A backslash continues only the definition of a parameter, whose text keepalived does not parse there. */
const longParameter = /^[ \t]*(?:@\S+[ \t]+)?\$\w+[ \t]*=(?:.*\\[ \t]*\n)+.*/;
const word = /(?:"[^"\n]*"|[^\s{}#!])+/;
const token = new RegExp(String.raw`${longParameter.source}|[#!].*|[{}\n]|${word.source}`, 'gm');

export function parseKeepalived(lines: readonly Line[]): BlockTree {
  const tokens = tokensIn(lines, token).filter(({ text }) => !/^[#!]/.test(text));
  return blockTreeOf(tokens, '\n');
}

/** @throws UnreadableError if a brace has no partner */
export function blocksOf(lines: readonly Line[]): Block[] {
  const { blocks, error } = parseKeepalived(lines);
  if (error !== undefined) throw error;
  const whole = lines.map(({ text }) => text).join('\n');
  const blockOf = ({ from, words, at, children, end }: BlockNode): Block => {
    const code = whole.slice(from, words.at(-1)?.to).trim();
    const [name = '', ...values] = code.replace(/["']/g, '').split(/\s+/);
    const written = code.replace(/^\S+\s*/, '');
    return {
      name,
      value: values.join(' '),
      written,
      at,
      children: children.map(blockOf),
      ...(end && { end }),
    };
  };
  return blocks.map(blockOf);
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
