import type { Period } from '../../../lab/results/events/timeline.ts';
import { h, htmlText, raw, type Html } from '../../shared/html.ts';
import { inlinesOf } from '../formats.ts';
import type { Emphasis, Inline, List, Listing, Span, Text } from '../model.ts';
import { withWholeOptions, withWholeWords } from './line-breaks.ts';

type Attributes = Readonly<Record<string, string | false | undefined>>;

/** Returns an element. The names of the element and of its attributes must not come from outside. */
export function element(name: string, attributes: Attributes, content: Html | readonly Html[]): Html {
  const given = Object.entries(attributes).map(([key, value]) => value && h` ${raw(key)}="${value}"`);
  return h`<${raw(name)}${given}>${content}</${raw(name)}>`;
}

/** The attributes of an element to which a link can lead. */
export const anchor = (id: string | undefined): Attributes => ({ id, tabindex: id && '-1' });

/** The attributes by which the script of a run's page knows the time that an element stands for. */
export function periodAttributes(period: Period | undefined): Attributes {
  if (period === undefined) return {};
  const { startMs, endMs } = period;
  return {
    'data-start-ms': String(Math.round(startMs)),
    'data-end-ms': endMs > startMs && String(Math.round(endMs)),
  };
}

export const classes = (...names: (string | false | undefined)[]): string => names.filter(Boolean).join(' ');

export const isBlank = (markup: Html): boolean => htmlText(markup) === '';

/** @param isCode true if the text may be copied, so that its spaces must stay what they are */
export function textHtml(text: Text, isCode = false): Html {
  return h`${inlinesOf(text, 'page').map((part) => inline(part, isCode))}`;
}

function inline(part: Inline, isCode: boolean): Html {
  if (typeof part === 'string') return withWholeOptions(isCode ? part : withNoBreakSpaces(part));
  switch (part.kind) {
    case 'span':
      return spanHtml(part, isCode);
    case 'badge':
      return h`<span class="badge ${part.tone}"><span aria-hidden="true">${part.sign}</span> ${part.word}</span>`;
    case 'bar':
      return h`<span class="share" style="width:${(part.share * 100).toFixed(2)}%"></span>`;
    case 'list':
      return listHtml(part);
    case 'listing':
      return listingHtml(part);
    case 'figure':
      return part.markup;
  }
}

/** Prevents a line break between a number and its unit. */
const withNoBreakSpaces = (text: string): string => text.replace(/(\d) (?=(?:s|ms)\b|%)/g, '$1\u00a0');

/** After `./`, a browser cannot mistake a name for a scheme or a host. */
const withinFolders = (url: string): string => (/^(?:#|\.\.?\/)/.test(url) ? url : `./${url}`);

const elements: Record<Emphasis, readonly [name: string, look?: string]> = {
  strong: ['b'],
  term: ['b'],
  soft: ['span', 'note'],
  code: ['code'],
  tag: ['em', 'tag'],
  sign: ['span'],
  pass: ['strong', 'pass'],
  fail: ['strong', 'fail'],
  unknown: ['strong', 'unknown'],
  new: ['strong', 'new'],
};

function spanHtml({ text, emphasis, look, tooltip, url, period }: Span, isCode: boolean): Html {
  const isCommand = look === 'command' && typeof text === 'string';
  const content = isCommand ? withWholeWords(text) : textHtml(text, isCode || emphasis === 'code');
  if (isBlank(content) || (emphasis ?? look ?? tooltip ?? url) === undefined) return content;
  const [name, ownLook] = emphasis === undefined ? [url === undefined ? 'span' : 'a'] : elements[emphasis];
  const attributes = {
    class: classes(ownLook, look),
    href: url && withinFolders(url),
    title: tooltip,
    'aria-hidden': emphasis === 'sign' && 'true',
    ...periodAttributes(period),
  };
  return element(name, attributes, content);
}

export function listHtml({ items, marker, look }: List): Html {
  if (items.length === 0) return h``;
  const content = items.map((item) => h`<li>${textHtml(item)}</li>`);
  return element(marker === 'number' ? 'ol' : 'ul', { class: look }, content);
}

export function listingHtml({ of, lines }: Listing): Html {
  if (lines.length === 0) return h``;
  if (of === 'diff') return element('pre', { class: of }, lines.map(diffLine));
  const text = lines.join('\n');
  const content = of === 'command' ? withWholeWords(text) : h`${text}`;
  return element('pre', { class: of, tabindex: of === 'output' && '0' }, content);
}

function diffLine(line: string): Html {
  if (/^\+(?!\+\+ )/.test(line)) return h`<ins>${line}</ins>`;
  return /^-(?!-- )/.test(line) ? h`<del>${line}</del>` : h`${line}\n`;
}
