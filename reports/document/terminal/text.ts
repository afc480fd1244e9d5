import { styleText } from 'node:util';
import { printable } from '../../../lab/util/text/printable.ts';
import { inlinesOf } from '../formats.ts';
import type { Bar, Emphasis, Inline, Span, Text } from '../model.ts';
import { hanging, padded } from './layout.ts';

export interface Layout {
  colour: boolean;
  width: number;
}

type Style = Parameters<typeof styleText>[0];

const styles: Partial<Record<Emphasis, Style>> = {
  strong: 'bold',
  soft: 'dim',
  pass: 'green',
  fail: ['bold', 'red'],
  unknown: 'yellow',
  new: 'cyan',
};

/** The colours closest to the colours 1 to 8 of the phases on a page (reports/shared/html-style.ts). */
const phaseStyles: Style[] = ['blue', 'yellow', 'red', 'green', 'magentaBright', 'white', 'cyan', 'magenta'];

function painted(style: Style | undefined, text: string, { colour }: Layout): string {
  return colour && style !== undefined && text !== ''
    ? styleText(style, text, { validateStream: false })
    : text;
}

/** Renders a text as one line that cannot control the terminal. */
export function oneLine(text: Text, layout: Layout): string {
  return inlinesOf(text, 'terminal')
    .map((part) => inline(part, layout))
    .join('');
}

function inline(part: Inline, layout: Layout): string {
  if (typeof part === 'string') return printable(part);
  switch (part.kind) {
    case 'span':
      return painted(part.emphasis && styles[part.emphasis], oneLine(part.text, layout), layout);
    case 'badge':
      return painted(styles[part.tone], printable(part.word.toUpperCase()), layout);
    case 'bar':
      return barText(part, layout);
    case 'list':
      return part.items.map((item) => oneLine(item, layout)).join('; ');
    case 'listing':
      return printable(part.lines.join(' '));
    case 'figure':
      return '';
  }
}

const longestBar = 20;

function barText({ share, colour }: Bar, layout: Layout): string {
  const blocks = '█'.repeat(Math.max(1, Math.round(share * longestBar)));
  const style = colour === undefined ? 'dim' : phaseStyles[colour - 1];
  return padded(painted(style, blocks, layout), longestBar + 1);
}

const ellipsis = ' …';

/** Renders a text after `lead`, which is rendered already. The text is wrapped, unless it forbids that. */
export function textLines(lead: string, text: Text, layout: Layout): string[] {
  const maxLines = maxLinesOf(text);
  const whole = oneLine(text, layout);
  if (maxLines === 'unwrapped') return [lead + whole];
  if (maxLines === undefined) return hanging(lead, whole, layout.width);
  const lines = hanging(lead, whole, layout.width - ellipsis.length);
  if (lines.length <= maxLines) return lines;
  return lines.slice(0, maxLines).map((line, i) => (i === maxLines - 1 ? line + ellipsis : line));
}

function maxLinesOf(text: Text): Span['maxLines'] {
  const spans = inlinesOf(text, 'terminal').filter(
    (part) => typeof part !== 'string' && part.kind === 'span',
  );
  return spans.map((span) => span.maxLines ?? maxLinesOf(span.text)).find((each) => each !== undefined);
}
