import type { Html } from '../shared/html.ts';
import { except } from './formats.ts';
import type * as Model from './model.ts';
import type { Content, Text } from './model.ts';
import { joined, unwrapped } from './text.ts';

type Options<Block, Given extends keyof Block> = Omit<Block, 'kind' | Given>;

export const head = (parts: Omit<Model.Head, 'kind'>): Model.Head => ({ kind: 'head', ...parts });

export function section(
  title: Text,
  content: Content,
  options: Options<Model.Section, 'title' | 'content'> = {},
): Model.Section {
  return { kind: 'section', title, content, ...options };
}

export function group(content: Content, options: Options<Model.Group, 'content'> = {}): Model.Group {
  return { kind: 'group', content, ...options };
}

export const indented = (content: Content): Model.Group => group(content, { indent: 2 });

export const folded = (title: string, content: Content): Model.Section =>
  section(title, content, { fold: 'open' });

export const cards = (all: readonly Model.Card[]): Model.Cards => ({ kind: 'cards', cards: all });

export function paragraph(text: Text, options: Options<Model.Paragraph, 'text'> = {}): Model.Paragraph {
  return { kind: 'paragraph', text, ...options };
}

export const paragraphs = (texts: readonly Text[]): Content => texts.map((text) => paragraph(text));

/** A paragraph that a terminal does not wrap. */
export const line = (text: Text): Model.Paragraph => paragraph(unwrapped(text));

/** A paragraph in small print. */
export const note = (text: Text): Model.Paragraph => paragraph(text, { look: 'note' });

/** The circumstances of a result, for the head of a report. A terminal has no room for them. */
export function circumstances(parts: readonly Text[]): Content {
  return except('terminal', paragraph(joined(parts.filter(Boolean), ' · '), { look: 'meta' }));
}

export function list(items: readonly Text[], options: Options<Model.List, 'items'> = {}): Model.List {
  return { kind: 'list', items, ...options };
}

export function facts(all: Model.Facts['facts'], look?: string): Model.Facts {
  return { kind: 'facts', facts: all, look };
}

export function listing(of: Model.Listing['of'], lines: readonly string[]): Model.Listing {
  return { kind: 'listing', of, lines };
}

export function timeline(
  label: string,
  rows: readonly Model.TimelineRow[],
  options: Options<Model.Timeline, 'label' | 'rows'> = {},
): Model.Timeline {
  return { kind: 'timeline', label, rows, ...options };
}

export const figure = (markup: Html): Model.Figure => ({ kind: 'figure', markup });
