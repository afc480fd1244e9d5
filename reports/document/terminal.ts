import { printable } from '../../lab/util/text/printable.ts';
import { blocksOf } from './formats.ts';
import type {
  Block,
  Card,
  Content,
  Facts,
  Group,
  Head,
  List,
  Listing,
  Section,
  Table,
  Text,
} from './model.ts';
import { table, tableIn } from './table.ts';
import { aligned, packed, paddedRows, widthOf, wrap } from './terminal/layout.ts';
import { oneLine, textLines, type Layout } from './terminal/text.ts';
import { timelineLines } from './terminal/timeline.ts';
import { soft, strong, toned, unwrapped } from './text.ts';

const minWidth = 40;

/** Renders blocks for a terminal, with an empty line between them. */
export function terminalText(content: Content, layout: Layout): string {
  return `${terminalLines(content, layout).join('\n')}\n`;
}

export function terminalLines(content: Content, { colour, width }: Layout): string[] {
  return linesOf(content, { colour, width: Math.max(minWidth, width) }, () => true);
}

/** Returns how many lines blocks take, for a report that must fit on a screen. */
export function heightOf(content: Content, width: number): number {
  return terminalLines(content, { colour: false, width }).length;
}

/** @param standsApart true for a block that needs an empty line before and after it */
function linesOf(content: Content, layout: Layout, standsApart = (_: Block) => false): string[] {
  const shown = blocksOf(content, 'terminal')
    .map((block) => ({ isApart: standsApart(block), lines: blockLines(block, layout) }))
    .filter(({ lines }) => lines.length > 0);
  return shown.flatMap(({ isApart, lines }, i) =>
    i > 0 && (isApart || shown[i - 1]?.isApart === true) ? ['', ...lines] : lines,
  );
}

function blockLines(block: Block, layout: Layout): string[] {
  switch (block.kind) {
    case 'head':
      return headLines(block, layout);
    case 'section':
      return sectionLines(block, layout);
    case 'group':
      return groupLines(block, layout);
    case 'cards':
      return block.cards.flatMap((card) => cardLines(card, layout));
    case 'paragraph':
      return paragraphLines(block.lead, block.text, layout);
    case 'list':
      return listLines(block, layout);
    case 'facts':
      return factLines(block, layout);
    case 'listing':
      return listingLines(block, layout);
    case 'table':
      return tableLines(block, layout);
    case 'timeline':
      return timelineLines(block, layout);
    case 'figure':
      return [];
  }
}

const isEmpty = (text: Text): boolean => oneLine(text, { colour: false, width: 0 }) === '';

function paragraphLines(lead: Text, text: Text, layout: Layout): string[] {
  return isEmpty(text) ? [] : textLines(oneLine(lead, layout), text, layout);
}

function indentedLines(columns: number, content: Content, layout: Layout): string[] {
  const lines = linesOf(content, { ...layout, width: layout.width - columns });
  return lines.map((line) => ' '.repeat(columns) + line);
}

/** The subject follows the verdict. Without a subject, the headline does. */
function headLines({ verdict, subject, headline, content }: Head, layout: Layout): string[] {
  const [first, second] = isEmpty(subject) ? [headline] : [subject, headline];
  return [
    ...paragraphLines(verdict && [verdict, '  '], first, layout),
    ...paragraphLines('', second, layout),
    ...linesOf(content, layout),
  ];
}

function sectionLines({ title, content }: Section, layout: Layout): string[] {
  const lines = linesOf(content, layout, ({ kind }) => kind === 'section');
  return lines.length === 0 ? [] : [...paragraphLines('', unwrapped(strong(title)), layout), ...lines];
}

function groupLines({ content, indent = 0, ifTooWide }: Group, layout: Layout): string[] {
  const lines = indentedLines(indent, content, layout);
  const isReplaced = ifTooWide !== undefined && lines.some((line) => widthOf(line) > layout.width);
  return isReplaced ? linesOf(ifTooWide, layout) : lines;
}

function cardLines({ title, summary, tone, content }: Card, layout: Layout): string[] {
  const text = isEmpty(summary) ? title : [title, ': ', summary];
  return [...textLines('  ', tone ? toned(tone, text) : text, layout), ...indentedLines(2, content, layout)];
}

function listLines({ items, marker }: List, layout: Layout): string[] {
  const leadOf = (i: number): string => (marker === 'number' ? `  ${i + 1}. ` : marker ? '  - ' : '  ');
  return items.flatMap((item, i) => textLines(leadOf(i), item, layout));
}

function factLines({ facts }: Facts, layout: Layout): string[] {
  const rows = facts.flatMap(([name, ...values]) =>
    values.filter((value) => !isEmpty(value)).map((value, i) => [i === 0 && name, value]),
  );
  return tableLines(table('', [{}, { wraps: true }], rows), layout);
}

function listingLines({ of, lines }: Listing, layout: Layout): string[] {
  if (of !== 'excerpt')
    return lines.flatMap((line) => textLines('  ', of === 'output' ? line : unwrapped(line), layout));
  const width = layout.width - 4;
  const parts = lines.flatMap((line) => wrap(printable(line), width));
  return packed(parts, width).map((line, i) => (i === 0 ? '  ' : '    ') + line);
}

function tableLines(whole: Table, layout: Layout): string[] {
  const { columns, rows } = tableIn('terminal', whole);
  if (rows.length === 0) return [];
  const heads = columns.map(({ head }) => (hasOwnEmphasis(head) ? head : soft(head)));
  const all = [
    ...(isEmpty(heads) ? [] : [heads]),
    ...rows.map(({ cells, isIndented }) => (isIndented ? cells.with(0, ['  ', cells[0]]) : cells)),
  ];
  const rendered = all.map((cells) => cells.map((cell) => oneLine(cell, layout)));
  if (columns.at(-1)?.wraps !== true) return aligned(rendered, columns);
  return paddedRows(rendered, columns).flatMap((cells, i) => {
    const lead = cells.with(-1, '').join('  ');
    return textLines(lead, all[i]?.at(-1), layout).map((line) => line.trimEnd());
  });
}

const hasOwnEmphasis = (text: Text): boolean =>
  typeof text === 'object' && text !== null && 'emphasis' in text;
