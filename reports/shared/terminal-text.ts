import { styleText } from 'node:util';
import type { Verdict } from '../../lab/results/record.ts';
import { printable } from '../../lab/util/text/printable.ts';

export type Style = Parameters<typeof styleText>[0];

export interface Layout {
  colour: boolean;
  width: number;
}

export type Paint = (style: Style, text: string) => string;

export interface Screen {
  width: number;
  paint: Paint;
}

export function screenOf({ colour, width }: Layout): Screen {
  return {
    width: Math.max(40, width),
    paint: (style, text) => (colour ? styleText(style, text, { validateStream: false }) : text),
  };
}

export const verdictStyle: Readonly<Record<Verdict, Style>> = {
  pass: 'green',
  fail: ['bold', 'red'],
  unknown: 'yellow',
};

/** Breaks a text into lines of at most `width` characters; a longer word is split across lines. */
export function wrap(text: string, width: number): string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of withNoBreakSpaces(printable(text)).split(/ +/)) {
    if (line !== '' && line.length + 1 + word.length > width) {
      lines.push(line);
      line = '';
    }
    line = line === '' ? word : `${line} ${word}`;
    while (line.length > width) {
      lines.push(line.slice(0, width));
      line = line.slice(width);
    }
  }
  return [...lines, line].map((each) => each.replaceAll(noBreakSpace, ' '));
}

const noBreakSpace = '\u00a0';

/** Prevents line breaks between a number and its unit, and between an option and its value. */
function withNoBreakSpaces(text: string): string {
  return text
    .replace(/(\d) (?=(?:s|ms|%)(?:\W|$))/g, `$1${noBreakSpace}`)
    .replace(/(--(?:set|stack)) (?=\S)/g, `$1${noBreakSpace}`);
}

/**
 * Wraps a text with a hanging indent: the first line starts with `lead`, and the other lines are indented by
 * its length.
 */
export function hanging(lead: string, text: string, width: number): string[] {
  const indent = ' '.repeat(lead.length);
  return wrap(text, Math.max(20, width - lead.length)).map((line, i) => (i === 0 ? lead : indent) + line);
}

/** Joins parts into one line, two spaces apart, as long as they fit. */
export function packed(parts: readonly string[], width: number): string[] {
  const lines: string[] = [];
  for (const part of parts) {
    const fits = (lines.at(-1)?.length ?? width) + 2 + part.length <= width;
    lines.push(fits ? `${lines.pop() ?? ''}  ${part}` : part);
  }
  return lines;
}

/**
 * Aligns rows in columns, two spaces apart. The first column is left-aligned, and the others are
 * right-aligned.
 */
export function aligned(rows: readonly (readonly string[])[]): string[] {
  const cells = rows.map((row) => row.map(printable));
  const widths = (cells[0] ?? []).map((_, i) => Math.max(...cells.map((row) => (row[i] ?? '').length)));
  return cells.map((row) =>
    row
      .map((cell, i) => (i === 0 ? cell.padEnd(widths[i] ?? 0) : cell.padStart(widths[i] ?? 0)))
      .join('  ')
      .trimEnd(),
  );
}

/** Joins blocks of lines, with an empty line between them. Empty blocks are left out. */
export function paragraphs(blocks: readonly (readonly string[])[]): string {
  const texts = blocks.filter((lines) => lines.length > 0).map((lines) => lines.join('\n'));
  return `${texts.join('\n\n')}\n`;
}

/** Puts a title above lines, unless there are none. */
export function titled(title: string, lines: readonly string[], paint: Paint): string[] {
  return lines.length === 0 ? [] : [paint('bold', title), ...lines];
}
