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

/** Serialises an element. Text content is left out, because a CIB has none. */
export function xmlOf({ tag, attributes, children }: Element, indent = ''): string {
  const escaped = (value: string): string =>
    value.replace(/[<>&"\n\t]/g, (each) => `&#${each.charCodeAt(0)};`);
  const head = [
    tag,
    ...Object.entries(attributes).map(([name, value]) => `${name}="${escaped(value)}"`),
  ].join(' ');
  if (children.length === 0) return `${indent}<${head}/>\n`;
  return `${indent}<${head}>\n${children.map((child) => xmlOf(child, `${indent}  `)).join('')}${indent}</${tag}>\n`;
}
