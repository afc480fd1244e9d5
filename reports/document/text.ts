import type { Period } from '../../lab/results/events/timeline.ts';
import type { Verdict } from '../../lab/results/record.ts';
import { capitalised } from '../shared/figures.ts';
import { except, only } from './formats.ts';
import type { Badge, Bar, Emphasis, Span, Text, Tone } from './model.ts';

const emphasised =
  (emphasis: Emphasis) =>
  (text: Text, look?: string): Span => ({ kind: 'span', emphasis, text, look });

export const strong = emphasised('strong');
export const term = emphasised('term');
export const soft = emphasised('soft');
export const code = emphasised('code');
export const tag = emphasised('tag');
export const sign = emphasised('sign');

export const toned = (tone: Tone, text: Text): Span => emphasised(tone)(text);
export const styled = (look: string, text: Text): Span => ({ kind: 'span', text, look });
export const withTooltip = (tooltip: string, text: Text): Span => ({ kind: 'span', text, tooltip });

export const unwrapped = (text: Text): Span => ({ kind: 'span', text, maxLines: 'unwrapped' });
export const cutAfter = (maxLines: number, text: Text): Span => ({ kind: 'span', text, maxLines });

/** A command or a path that users copy, and which must therefore stay on one line. */
export const copyable = (text: string): Span => unwrapped(code(text, 'command'));

export const during = (period: Period, text: Text): Span => ({ kind: 'span', text, period, look: 'moment' });
export const at = (atMs: number, text: Text): Span => during({ startMs: atMs, endMs: atMs }, text);

export const link = (url: string, text: Text, look?: string): Span => ({ kind: 'span', url, text, look });

/** @param path relative to the page */
export function fileLink(path: string, text: Text, look?: string): Span {
  return link(`./${path.split('/').map(encodeURIComponent).join('/')}`, text, look);
}

const verdictSigns = { pass: '✓', fail: '✕', unknown: '?' };

export function verdictBadge(verdict: Verdict, word: string = verdict): Badge {
  return { kind: 'badge', tone: verdict, word, sign: verdictSigns[verdict] };
}

export const bar = (share: number, colour?: number): Bar => ({ kind: 'bar', share, colour });

/** Words that begin with a capital, except in a terminal, such as the head of a column. */
export const titleCase = (words: string): Text => [
  only('terminal', words),
  except('terminal', capitalised(words)),
];

/** Stands for a figure that does not exist. */
export const dash: Text = [except('page', '-'), only('page', '–')];

export function joined(texts: readonly Text[], separator: string): Text {
  return texts.map((text, i) => (i === 0 ? text : [separator, text]));
}
