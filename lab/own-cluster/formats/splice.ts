import type { Span } from '../source.ts';

/** Replaces a part of a text. */
export interface Splice extends Span {
  text: string;
}

export const replace = ({ from, to }: Span, text: string): Splice => ({ from, to, text });
export const insert = (at: number, text: string): Splice => ({ from: at, to: at, text });

/** Sorts splices so that none moves the place of a later one. Insertions at one place keep their order. */
export function lastFirst(splices: readonly Splice[]): Splice[] {
  return splices.toSorted((a, b) => a.from - b.from).reverse();
}

export function spliced(original: string, splices: readonly Splice[]): string {
  return lastFirst(splices).reduce(
    (whole, { from, to, text }) => whole.slice(0, from) + text + whole.slice(to),
    original,
  );
}

export function lineStart(text: string, at: number): number {
  return at === 0 ? 0 : text.lastIndexOf('\n', at - 1) + 1;
}

export function lineEnd(text: string, at: number): number {
  const end = text.indexOf('\n', at);
  return end < 0 ? text.length : end;
}

export function indentAt(text: string, at: number): string {
  return /^[ \t]*/.exec(text.slice(lineStart(text, at), at))?.[0] ?? '';
}

export function startsLine(text: string, at: number): boolean {
  return text.slice(lineStart(text, at), at).trim() === '';
}

/** Adds lines below the line that has this position. */
export function linesBelow(text: string, at: number, lines: readonly string[]): Splice {
  return insert(lineEnd(text, at), lines.map((line) => `\n${line}`).join(''));
}

/** Adds lines below the last line that is not blank. */
export function linesAtEnd(text: string, lines: readonly string[]): Splice {
  return linesBelow(text, text.trimEnd().length, lines);
}

/** Returns one level of the text's indentation. */
export function indentStep(text: string): string {
  return /^(?:\t| +)(?=[^\s#!])/m.exec(text)?.[0] ?? '    ';
}
