// A unified diff that leaves out certain lines, and that both `git apply` and `patch -p1` accept.
import { diffArrays } from 'diff';

interface DiffLine {
  sign: ' ' | '-' | '+';
  /** With its ending. */
  text: string;
}

const contextLines = 3;

/**
 * Returns the diff of a file; undefined if it would have to show a hidden line. That is so if such a line
 * changes, or directly follows a change: both programs take a hunk that ends with a change for the end of the file.
 * @param before the lines, each with its ending
 * @param isAvoided true for a line that is shown only in those two cases
 */
export function unifiedDiff(
  file: string,
  before: string[],
  after: string[],
  isHidden: (line: string) => boolean,
  isAvoided: (line: string) => boolean,
): string | undefined {
  const lines = diffArrays(before, after).flatMap(({ added, removed, value }) =>
    value.map((text): DiffLine => ({ sign: added ? '+' : removed ? '-' : ' ', text })),
  );
  const changed = lines.flatMap(({ sign }, n) => (sign === ' ' ? [] : n));
  if (changed.length === 0) return '';
  const needed = new Set(changed.flatMap((n) => (n + 1 < lines.length ? [n, n + 1] : n)));
  const canShow = (n: number): boolean =>
    lines[n] !== undefined && !isHidden(lines[n].text) && (needed.has(n) || !isAvoided(lines[n].text));
  if (![...needed].every(canShow)) return undefined;
  const hunks = rangesOf(changed, canShow).map(({ first, last }) => {
    const trailing = shownLines(last + 1, 1, canShow);
    const isAtEnd = last + trailing === lines.length - 1;
    // patch also takes a hunk with less context after it than before it for the end of the file.
    const leading = Math.min(shownLines(first - 1, -1, canShow), isAtEnd ? contextLines : trailing);
    return hunkOf(lines, first - leading, last + trailing + 1);
  });
  return `--- ${pathOf('a', file)}\n+++ ${pathOf('b', file)}\n${hunks.join('')}`;
}

/** Joins changed lines whose context would touch. */
function rangesOf(
  changed: readonly number[],
  canShow: (n: number) => boolean,
): { first: number; last: number }[] {
  const ranges: { first: number; last: number }[] = [];
  for (const n of changed) {
    const previous = ranges.at(-1);
    const gap = n - (previous?.last ?? -Infinity) - 1;
    const isNear = gap <= 2 * contextLines && Array.from({ length: gap }, (_, k) => n - 1 - k).every(canShow);
    if (previous !== undefined && isNear) previous.last = n;
    else ranges.push({ first: n, last: n });
  }
  return ranges;
}

function shownLines(start: number, step: 1 | -1, canShow: (n: number) => boolean): number {
  let count = 0;
  while (count < contextLines && canShow(start + step * count)) count++;
  return count;
}

function hunkOf(lines: readonly DiffLine[], from: number, to: number): string {
  const own = lines.slice(from, to);
  const rangeWithout = (other: DiffLine['sign']): string => {
    const countIn = (some: readonly DiffLine[]): number => some.filter(({ sign }) => sign !== other).length;
    return `${countIn(lines.slice(0, from)) + Math.min(1, countIn(own))},${countIn(own)}`;
  };
  const body = own.map(
    ({ sign, text }) => sign + text + (text.endsWith('\n') ? '' : '\n\\ No newline at end of file\n'),
  );
  return `@@ -${rangeWithout('+')} +${rangeWithout('-')} @@\n${body.join('')}`;
}

/** A tab ends a name with spaces. Other special characters need the quotes of C. */
function pathOf(side: string, file: string): string {
  const path = `${side}/${file}`;
  if (/["\\\t\n]/.test(path)) return JSON.stringify(path);
  return path.includes(' ') ? `${path}\t` : path;
}
