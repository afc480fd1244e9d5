import { printable } from '../../lab/util/text/printable.ts';
import { blocksOf, inlinesOf } from './formats.ts';
import type { Block, Card, Content, Head, Inline, Listing, Section, Span, Table, Text } from './model.ts';
import { tableIn, timelineAsTable } from './table.ts';
import { joined, strong } from './text.ts';

interface Place {
  /** The level of a heading here. */
  level: number;
  maxListLines: number;
}

/**
 * Renders blocks in GitHub's Markdown, for the summary of a CI job.
 * @param maxListLines cuts longer lists, because GitHub accepts at most 1 MiB for a summary
 */
export function markdownText(content: Content, maxListLines = Infinity): string {
  return `${blocksText(content, { level: 3, maxListLines })}\n`;
}

function blocksText(content: Content, place: Place): string {
  return apart(blocksOf(content, 'markdown').map((block) => blockText(block, place)));
}

const apart = (texts: readonly string[]): string => texts.filter((text) => text !== '').join('\n\n');

function blockText(block: Block, place: Place): string {
  switch (block.kind) {
    case 'head':
      return headText(block, place);
    case 'section':
      return sectionText(block, place);
    case 'group':
      return blocksText(block.content, place);
    case 'cards':
      return limited(block.cards.flatMap(cardLines), place);
    case 'paragraph':
      return lineText(block.text) && lineText([block.lead, block.text]);
    case 'list':
      return listText(block.items, place, block.marker === 'number');
    case 'facts':
      return listText(block.facts.map(factText), place);
    case 'listing':
      return listingText(block);
    case 'table':
      return tableText(block);
    case 'timeline':
      return tableText(timelineAsTable(block));
    case 'figure':
      return '';
  }
}

function headText({ verdict, subject, headline, content }: Head, place: Place): string {
  const heading = `## ${lineText([verdict && [verdict, ': '], headline])}`;
  return apart([heading, lineText(subject), blocksText(content, place)]);
}

function sectionText({ title, content }: Section, place: Place): string {
  const heading = textOf(title).trim();
  if (heading === '') return blocksText(content, place);
  const body = blocksText(content, { ...place, level: place.level + 1 });
  return body && `${'#'.repeat(place.level)} ${heading}\n\n${body}`;
}

const factText = ([name, ...values]: readonly Text[]): Text => [strong(name), ': ', joined(values, ' ')];

function cardLines({ title, summary, content }: Card): string[] {
  const body = blocksText(content, { level: 4, maxListLines: Infinity });
  const first = `- ${lineText([strong(title), textOf(summary) !== '' && [': ', summary]])}`;
  return body === '' ? [first] : [first, ...body.split('\n').map((line) => line && `  ${line}`)];
}

function listText(items: readonly Text[], place: Place, isNumbered = false): string {
  const lines = items.map((item, i) => `${isNumbered ? `${i + 1}.` : '-'} ${lineText(item)}`);
  return limited(lines, place);
}

function limited(lines: readonly string[], { maxListLines }: Place): string {
  const more = lines.length - maxListLines;
  return (more > 0 ? [...lines.slice(0, maxListLines), `- and ${more} more lines`] : lines).join('\n');
}

function listingText({ of, lines }: Listing): string {
  if (lines.length === 0) return '';
  const text = lines.map(printable).join('\n');
  const fence = fenceFor(text, 3);
  return `${fence}${of === 'diff' ? 'diff' : ''}\n${text}\n${fence}`;
}

/** Returns more backticks than the text has in a row. */
function fenceFor(text: string, least: number): string {
  const runs = text.match(/`+/g) ?? [];
  return '`'.repeat(runs.reduce((most, { length }) => Math.max(most, length + 1), least));
}

function tableText(whole: Table): string {
  const { columns, rows } = tableIn('markdown', whole);
  if (rows.length === 0) return '';
  const all = [columns.map(({ head }) => head), columns.map(() => '---'), ...rows.map(({ cells }) => cells)];
  return all.map((cells) => `| ${cells.map((cell) => textOf(cell).trim()).join(' | ')} |`).join('\n');
}

/** Renders a text for the start of a line, where it must not begin a list or a rule. */
function lineText(text: Text): string {
  return textOf(text)
    .trim()
    .replace(/^[+-](?=[\s-]|$)/, '\\$&')
    .replace(/^(\d+)\.(?=\s|$)/, '$1\\.');
}

const textOf = (text: Text): string => inlinesOf(text, 'markdown').map(inline).join('');

function inline(part: Inline): string {
  if (typeof part === 'string') return escaped(part);
  switch (part.kind) {
    case 'span':
      return spanText(part);
    case 'badge':
      return escaped(`${part.sign} ${part.word}`);
    case 'list':
      return textOf(joined(part.items, '; '));
    case 'listing':
      return codeText(part.lines.join(' '));
    case 'bar':
    case 'figure':
      return '';
  }
}

function spanText({ emphasis, text }: Span): string {
  if (emphasis === 'code' && typeof text === 'string') return codeText(text);
  const isBold = emphasis === 'strong' || emphasis === 'term' || emphasis === 'fail';
  return isBold ? textOf(text).replace(/\S(?:.*\S)?/, '**$&**') : textOf(text);
}

/** Nothing can be escaped between backticks, so code that could end its span or its cell becomes plain text. */
function codeText(text: string): string {
  return /[`|]/.test(text) || text.trim() === '' ? escaped(text) : `\`${printable(text).toWellFormed()}\``;
}

/**
 * Markdown punctuation gets a backslash; angle brackets and `&` become entities. A zero-width space breaks
 * what GitHub would turn into links: `@name`, `#12`, `www.`, `http://`.
 */
function escaped(text: string): string {
  return printable(text)
    .toWellFormed()
    .replace(/[\\`*_{}[\]()!|~$]/g, '\\$&')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replace(/[@#]|:(?=\/\/)|\bwww(?=\.)|\bGH(?=-\d)/gi, '$&\u200b');
}
