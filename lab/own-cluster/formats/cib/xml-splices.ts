// Changes to XML that leave the rest of the text as it is.
import { xmlOf, type Element } from '../../../util/xml/element.ts';
import type { ParsedElement } from '../../../util/xml/parse.ts';
import { indentAt, insert, replace, startsLine, type Splice } from '../splice.ts';
import type { Span } from '../../source.ts';

/** The library gives the places of elements, but not those of their attributes. */
function attributesOf(text: string, { tag, from }: ParsedElement): { name: string; value: Span }[] {
  const attribute = /\s+([^\s=/>]+)\s*=\s*("[^"]*"|'[^']*')/gy;
  attribute.lastIndex = from + 1 + tag.length;
  return [...text.matchAll(attribute)].map(({ 0: whole, 1: name = '', 2: quoted = '', index }) => {
    const end = index + whole.length;
    return { name, value: { from: end - quoted.length + 1, to: end - 1 } };
  });
}

/** Returns the position after the last attribute. */
function headEnd(text: string, node: ParsedElement): number {
  return (attributesOf(text, node).at(-1)?.value.to ?? node.from + node.tag.length) + 1;
}

export function setXmlAttribute(text: string, node: ParsedElement, name: string, value: string): Splice {
  const written = attributesOf(text, node).find((each) => each.name === name);
  // The text may have either kind of quotes.
  const escaped = value.replace(/[<&"']/g, (character) => `&#${character.charCodeAt(0)};`);
  return written ? replace(written.value, escaped) : insert(headEnd(text, node), ` ${name}="${escaped}"`);
}

const indented = (element: Element, indent: string): string => xmlOf(element, indent).trim();

/** Writes XML next to a node, with its indentation. */
export function textBeside(text: string, node: ParsedElement, side: 'before' | 'after', xml: string): Splice {
  const separator = startsLine(text, node.from) ? `\n${indentAt(text, node.from)}` : '';
  return side === 'before' ? insert(node.from, xml + separator) : insert(node.to, separator + xml);
}

export function addSibling(
  text: string,
  node: ParsedElement,
  side: 'before' | 'after',
  element: Element,
): Splice {
  return textBeside(text, node, side, indented(element, indentAt(text, node.from)));
}

export function addChild(text: string, parent: ParsedElement, element: Element): Splice {
  const last = parent.children.at(-1);
  if (last !== undefined) return addSibling(text, last, 'after', element);
  const indent = indentAt(text, parent.from);
  const child = `\n${indent}  ${indented(element, `${indent}  `)}\n${indent}`;
  if (text.endsWith('/>', parent.to))
    return replace({ from: headEnd(text, parent), to: parent.to }, `>${child}</${parent.tag}>`);
  const closedAt = text.lastIndexOf('</', parent.to - 1);
  return replace({ from: text.slice(0, closedAt).trimEnd().length, to: closedAt }, child);
}

/** Removes a node with the white space before it. */
export function removeNode(text: string, node: ParsedElement): Splice {
  return replace({ from: text.slice(0, node.from).trimEnd().length, to: node.to }, '');
}
