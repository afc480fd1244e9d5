// A file while it is being edited. It keeps the bytes that an edit does not touch.
import { isUtf8 } from 'node:buffer';
import { linesOf, type Source } from '../../source.ts';
import { CannotEdit } from '../../formats/edit.ts';
import { lastFirst, type Splice } from '../../formats/splice.ts';

export interface Draft {
  /** In latin1, every byte is a character, whatever the file's real encoding is. */
  encoding: 'utf8' | 'latin1';
  byteOrderMark: string;
  /** The last one has no ending, and is empty if the file ends with a newline. */
  lines: readonly DraftLine[];
}

interface DraftLine {
  text: string;
  ending: string;
  /** The number of the original line that this one is, or was added to. */
  origin: number;
}

/** @throws CannotEdit if neither git nor patch could change the file */
export function draftOf(file: string, bytes: Buffer): Draft {
  const encoding = isUtf8(bytes) ? 'utf8' : 'latin1';
  const whole = bytes.toString(encoding);
  if (whole.includes('\0'))
    throw new CannotEdit(`${file} is encoded as UTF-16, which a patch cannot change.`);
  if (/\r(?!\n)/.test(whole)) throw new CannotEdit(`${file} has line endings that a patch cannot change.`);
  const byteOrderMark = whole.startsWith('\ufeff') ? '\ufeff' : '';
  const parts = whole.slice(byteOrderMark.length).split('\n');
  const lines = parts.map((part, n) => {
    const text = part.replace(/\r$/, '');
    return { text, ending: n === parts.length - 1 ? '' : `${part.slice(text.length)}\n`, origin: n + 1 };
  });
  return { encoding, byteOrderMark, lines };
}

/** Returns the lines of the file, each with its ending. */
export function wholeLines({ byteOrderMark, lines }: Draft): string[] {
  return lines
    .map(({ text, ending }, n) => (n === 0 ? byteOrderMark : '') + text + ending)
    .filter((line) => line !== '');
}

export const bytesOf = (draft: Draft): Buffer => Buffer.from(wholeLines(draft).join(''), draft.encoding);

export const textOf = ({ lines }: Draft): string => lines.map(({ text }) => text).join('\n');

/**
 * Returns the text of one of the sources in a file. The lines of the other sources, such as the script around
 * a here-document, are spaces, so that positions are those of the whole file.
 * @param all the sources in this file
 */
export function textOfSource({ lines }: Draft, source: Source, all: readonly Source[]): string {
  const linesIn = ({ text }: Source): number[] =>
    text.split('\n').flatMap((line, n) => (line.trim() === '' ? [] : n + 1));
  const isDocument = source.path !== undefined;
  const listed = new Set(
    isDocument ? linesIn(source) : all.filter(({ path }) => path !== undefined).flatMap(linesIn),
  );
  return lines
    .map(({ text, origin }) => (listed.has(origin) === isDocument ? text : ' '.repeat(text.length)))
    .join('\n');
}

export function withSplices(draft: Draft, splices: readonly Splice[]): Draft {
  return { ...draft, lines: lastFirst(splices).reduce(withSplice, draft.lines) };
}

/** Returns a source with these splices. Its `lines` have the numbers that they have in the user's file. */
export function editedSource(source: Source, splices: readonly Splice[]): Source {
  const given = linesOf(source).map(({ text, at }) => ({ text, ending: '\n', origin: at.line }));
  const edited = lastFirst(splices).reduce(withSplice, given);
  const lines = edited.map(({ text, origin }) => ({ text, at: { file: source.file, line: origin } }));
  return { ...source, text: lines.map(({ text }) => text).join('\n'), lines };
}

function withSplice(lines: readonly DraftLine[], { from, to, text }: Splice): DraftLine[] {
  const start = placeOf(lines, from);
  const end = placeOf(lines, to);
  const texts = (start.line.text.slice(0, start.column) + text + end.line.text.slice(end.column)).split('\n');
  const newline = start.line.ending || (lines[0]?.ending ?? '') || '\n';
  const replacement = texts.map((each, n) => ({
    text: each,
    ending: n === texts.length - 1 ? end.line.ending : newline,
    origin: start.line.origin,
  }));
  return lines.toSpliced(start.index, end.index - start.index + 1, ...replacement);
}

function placeOf(
  lines: readonly DraftLine[],
  position: number,
): { line: DraftLine; index: number; column: number } {
  let column = position;
  for (const [index, line] of lines.entries()) {
    if (column <= line.text.length) return { line, index, column };
    column -= line.text.length + 1;
  }
  throw new RangeError(`position ${position} is beyond the end of the text`);
}
