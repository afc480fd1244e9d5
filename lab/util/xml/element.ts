import { z } from 'zod';

/** An XML element, in the JSON form that the Python scripts in this folder return. */
export interface Element {
  tag: string;
  attributes: Record<string, string>;
  text: string;
  children: Element[];
}

export const Element: z.ZodType<Element> = z.object({
  tag: z.string(),
  attributes: z.record(z.string(), z.string()),
  text: z.string(),
  children: z.lazy(() => z.array(Element)),
});

export function element(tag: string, attributes: Element['attributes'], ...children: Element[]): Element {
  return { tag, attributes, text: '', children };
}

export function childrenOf<Child extends Element>(
  parent: { children: Child[] } | undefined,
  ...tags: string[]
): Child[] {
  return (parent?.children ?? []).filter(({ tag }) => tags.includes(tag));
}

/** Returns the descendants with one of these tags, in document order. */
export function descendantsOf(parent: Element | undefined, ...tags: string[]): Element[] {
  const found: Element[] = [];
  const visit = ({ children }: Element): void => {
    for (const child of children) {
      if (tags.includes(child.tag)) found.push(child);
      visit(child);
    }
  };
  if (parent !== undefined) visit(parent);
  return found;
}

export function attribute(owner: Element | undefined, name: string): string {
  return owner?.attributes[name] ?? '';
}

export const xmlDocument = (root: Element): string =>
  `<?xml version="1.0" encoding="UTF-8"?>\n${xmlOf(root)}`;

/** Serialises an element, with one line for each tag. An element has either children or a text. */
export function xmlOf({ tag, attributes, text, children }: Element, indent = ''): string {
  const pairs = Object.entries(attributes).map(
    ([name, value]) => ` ${name}="${escaped(value, inAttribute)}"`,
  );
  const opening = `${indent}<${tag}${pairs.join('')}`;
  if (children.length > 0)
    return `${opening}>\n${children.map((child) => xmlOf(child, `${indent}  `)).join('')}${indent}</${tag}>\n`;
  return text === '' ? `${opening}/>\n` : `${opening}>${escaped(text, inText)}</${tag}>\n`;
}

/** A parser turns white space in an attribute into spaces, and a carriage return anywhere into a newline. */
const inAttribute = /[<>&"\t\n\r]/g;
const inText = /[<>&\r]/g;

/** XML 1.0 has no way to write these characters. */
const forbidden = /[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu;

function escaped(text: string, special: RegExp): string {
  return text.replace(forbidden, '').replace(special, (character) => `&#${character.charCodeAt(0)};`);
}
