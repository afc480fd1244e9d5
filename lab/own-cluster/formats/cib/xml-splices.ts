// XML elements that know their places in the text, so that an edit leaves the rest as it is.
import { xmlOf, type Element } from '../../../util/xml/element.ts';
import { indentAt, insert, replace, startsLine, type Span, type Splice } from '../splice.ts';

export interface Node extends Span {
  tag: string;
  /** The span of each value is without its quotes. */
  attributes: Map<string, Span & { value: string }>;
  children: Node[];
  /** The position after the last attribute. */
  headEnd: number;
  /** The position of the closing tag; undefined for `<tag/>`. */
  closedAt?: number;
}

const markup =
  /<!--[^]*?-->|<!\[CDATA\[[^]*?\]\]>|<\/(?<closed>[\w:-]+)\s*>|<(?<tag>[\w:-]+)(?<rest>(?:\s+[\w:.-]+\s*=\s*(?:"[^"]*"|'[^']*'))*)\s*(?<empty>\/)?>/g;

/** Returns all elements, in document order. */
export function nodesIn(text: string): Node[] {
  const all: Node[] = [];
  const open: Node[] = [];
  for (const { 0: found, index, groups = {} } of text.matchAll(markup)) {
    const { closed, tag, rest = '', empty } = groups;
    const to = index + found.length;
    if (closed !== undefined) Object.assign(open.pop() ?? {}, { closedAt: index, to });
    if (tag === undefined) continue;
    const start = index + 1 + tag.length;
    const node: Node = {
      tag,
      attributes: attributesIn(rest, start),
      children: [],
      from: index,
      to,
      headEnd: start + rest.length,
    };
    all.push(node);
    open.at(-1)?.children.push(node);
    if (empty === undefined) open.push(node);
  }
  return all;
}

function attributesIn(text: string, start: number): Node['attributes'] {
  const attributes: Node['attributes'] = new Map();
  for (const { 0: found, 1: name = '', 3: value = '', index } of text.matchAll(
    /([\w:.-]+)\s*=\s*(["'])([^]*?)\2/g,
  )) {
    const to = start + index + found.length - 1;
    attributes.set(name, { value, from: to - value.length, to });
  }
  return attributes;
}

export const attributeOf = (node: Node, name: string): string | undefined => node.attributes.get(name)?.value;

export const childrenNamed = (node: Node | undefined, tag: string): Node[] =>
  (node?.children ?? []).filter((each) => each.tag === tag);

/** @param value needs no escaping */
export function setXmlAttribute(node: Node, name: string, value: string): Splice {
  const written = node.attributes.get(name);
  return written ? replace(written, value) : insert(node.headEnd, ` ${name}="${value}"`);
}

const indented = (element: Element, indent: string): string => xmlOf(element, indent).trim();

/** Writes XML next to a node, with its indentation. */
export function textBeside(text: string, node: Node, side: 'before' | 'after', xml: string): Splice {
  const separator = startsLine(text, node.from) ? `\n${indentAt(text, node.from)}` : '';
  return side === 'before' ? insert(node.from, xml + separator) : insert(node.to, separator + xml);
}

export function addSibling(text: string, node: Node, side: 'before' | 'after', element: Element): Splice {
  return textBeside(text, node, side, indented(element, indentAt(text, node.from)));
}

export function addChild(text: string, parent: Node, element: Element): Splice {
  const last = parent.children.at(-1);
  if (last !== undefined) return addSibling(text, last, 'after', element);
  const indent = indentAt(text, parent.from);
  const child = `\n${indent}  ${indented(element, `${indent}  `)}\n${indent}`;
  if (parent.closedAt === undefined)
    return replace({ from: parent.headEnd, to: parent.to }, `>${child}</${parent.tag}>`);
  return replace({ from: text.slice(0, parent.closedAt).trimEnd().length, to: parent.closedAt }, child);
}

/** Removes a node with the white space before it. */
export function removeNode(text: string, node: Node): Splice {
  return replace({ from: text.slice(0, node.from).trimEnd().length, to: node.to }, '');
}
