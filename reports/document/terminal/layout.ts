/** Measures, wraps and aligns printable text, which may have colours, by the columns that it takes. */
import { createRequire } from 'node:module';
import type stringWidth from 'string-width';
import type wrapAnsi from 'wrap-ansi';
import type { Column } from '../model.ts';

// These two take 70 ms to load, and every command imports this file. Most print only short lines of ASCII.
const require = createRequire(import.meta.url);
let measure: typeof stringWidth | undefined;
let breakLines: typeof wrapAnsi | undefined;

export function widthOf(text: string): number {
  if (!/[^ -~]/.test(text)) return text.length;
  measure ??= (require('string-width') as { default: typeof stringWidth }).default;
  return measure(text);
}

const noBreakSpace = '\u00a0';

/** Breaks a text into lines. A word that is longer than a line starts a new one, and is split. */
export function wrap(text: string, width: number): string[] {
  const words = withNoBreakSpaces(text).trim().split(/ +/);
  const whole = words.join(' ');
  if (widthOf(whole) <= width) return [whole.replaceAll(noBreakSpace, ' ')];
  const spaced = words.map((word, i) => (i === 0 ? '' : widthOf(word) > width ? '\n' : ' ') + word);
  breakLines ??= (require('wrap-ansi') as { default: typeof wrapAnsi }).default;
  return breakLines(spaced.join(''), width, { hard: true }).replaceAll(noBreakSpace, ' ').split('\n');
}

/** Prevents line breaks between a number and its unit, and between an option and its value. */
function withNoBreakSpaces(text: string): string {
  return text
    .replace(/(\d) (?=(?:s|ms|%)(?:\W|$))/g, `$1${noBreakSpace}`)
    .replace(/(--(?:set|stack)) (?=\S)/g, `$1${noBreakSpace}`);
}

/** A long lead does not squeeze the text beside it into fewer columns than this. */
const minTextWidth = 20;

/** Wraps a text. The first line starts with `lead`, and the others are indented by its width. */
export function hanging(lead: string, text: string, width: number): string[] {
  const indent = ' '.repeat(widthOf(lead));
  const lines = wrap(text, Math.max(minTextWidth, width - indent.length));
  return lines.map((line, i) => (i === 0 ? lead : indent) + line);
}

/** Joins parts into one line, two spaces apart, as long as they fit. */
export function packed(parts: readonly string[], width: number): string[] {
  const lines: string[] = [];
  for (const part of parts) {
    const last = lines.at(-1);
    if (last !== undefined && widthOf(last) + 2 + widthOf(part) <= width)
      lines.splice(-1, 1, `${last}  ${part}`);
    else lines.push(part);
  }
  return lines;
}

export function padded(text: string, width: number, align?: 'right'): string {
  const padding = ' '.repeat(Math.max(0, width - widthOf(text)));
  return align === 'right' ? padding + text : text + padding;
}

type Rows = readonly (readonly string[])[];
type Columns = readonly Pick<Column, 'align' | 'minWidth'>[];

/** Pads each cell to the width of its column. */
export function paddedRows(rows: Rows, columns: Columns): string[][] {
  const widths = columns.map(({ minWidth = 0 }) => minWidth);
  for (const row of rows)
    for (const [i, cell] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, widthOf(cell));
  return rows.map((row) => row.map((cell, i) => padded(cell, widths[i] ?? 0, columns[i]?.align)));
}

export function aligned(rows: Rows, columns: Columns = [], gap = '  '): string[] {
  return paddedRows(rows, columns).map((row) => row.join(gap).trimEnd());
}

/** Returns as much of the start, or the end, of a text without colours as fits into `width`. */
export function sliceTo(text: string, width: number, keep: 'start' | 'end' = 'start'): string {
  const characters = Array.from(text);
  let used = 0;
  const isBeyond = (character: string): boolean => (used += widthOf(character)) > width;
  if (keep === 'end') return characters.slice(characters.findLastIndex(isBeyond) + 1).join('');
  const end = characters.findIndex(isBeyond);
  return end < 0 ? text : characters.slice(0, end).join('');
}
