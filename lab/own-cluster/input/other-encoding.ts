import { brokenCharacter } from '../../util/input/decode-text.ts';
import { distinctBy } from '../../util/distinct-by.ts';
import type { Source, Unchecked } from '../source.ts';

const quoted = /"[^"\n]*"|'[^'\n]*'/;
/** keepalived also starts comments with `!`. In a rule of Pacemaker, `#uname` is no comment. */
const comment = /<!--[^]*?(?:-->|$(?![^]))|^[ \t]*[#!].*|(?<=[\s;{}])(?:#(?!uname\b)|! ).*/;
const quotedOrComment = new RegExp(`(${quoted.source})|${comment.source}`, 'gm');

/**
 * Returns the first line of each file that has bytes of another encoding outside its comments. lab cannot
 * know which character the servers see there.
 * @param texts the whole text of each file, with its secrets
 */
export function linesInOtherEncoding(
  sources: readonly Source[],
  texts: ReadonlyMap<string, string | undefined>,
): Unchecked[] {
  return [...new Set(sources.map(({ file }) => file))].flatMap((file) => {
    const text = texts.get(file) ?? '';
    if (!text.includes(brokenCharacter)) return [];
    const lines = withoutComments(text).split('\n');
    const line = lines.findIndex((each) => each.includes(brokenCharacter)) + 1;
    if (line === 0) return [];
    return {
      text: 'A character outside a comment is not encoded as UTF-8',
      at: { file, line },
      remedy: 'Convert a copy of the file, e.g. with iconv -f latin1 -t utf-8, and audit that.',
    };
  });
}

/** Matches what looks like a space, or like nothing. */
const oddCharacter = /(?![\t-\r ])[\s\p{Cf}]/u;

/** Returns true for a text in UTF-8 that has such characters or carriage returns. */
export function hasOddCharacters(bytes: Buffer): boolean {
  return !bytes.includes(0) && (bytes.includes('\r') || oddCharacter.test(bytes.toString()));
}

const interpreterLine = /^\ufeff?#![^\n]*/;

/** Gives a script its #! line as it is written, because the kernel does not skip any character there. */
export function withFirstLineOf(original: string | undefined, text: string): string {
  const [written = ''] = interpreterLine.exec(original ?? '') ?? [];
  const mark = written.startsWith('\ufeff') ? '\ufeff' : '';
  return mark + (written.endsWith('\r') ? text.replace('\n', '\r\n') : text);
}

/**
 * Returns the first line of each file with a character that lab takes for a space, although the program that
 * reads the file may not. keepalived judges its own file.
 */
export function linesWithOddCharacters(
  sources: readonly Source[],
  originals: ReadonlyMap<string, string>,
): Unchecked[] {
  const judged = sources.filter(({ kind }) => kind !== 'keepalived' && kind !== 'versions');
  return distinctBy(judged, ({ file }) => file).flatMap((source) => {
    const original = originals.get(source.file)?.replace(/^\ufeff/, '');
    if (original === undefined) return [];
    return oddSpaceIn(source, original) ?? carriageReturnIn(source, original) ?? [];
  });
}

function oddSpaceIn({ file }: Source, original: string): Unchecked | undefined {
  const code = original.replace(quotedOrComment, (found) => found.replace(/.+/g, ''));
  const found = oddCharacter.exec(code);
  if (found === null) return undefined;
  const number = found[0].codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0') ?? '';
  return {
    text: `This line has the invisible character U+${number}, which the servers' programs may refuse or misread`,
    at: { file, line: lineAt(code, found.index) },
    remedy: 'Replace all of them with plain spaces. Text that is copied from a web page often has them.',
  };
}

/** The rules for keepalived report a script that has kept the end of its first line. */
function carriageReturnIn({ file, kind, text }: Source, original: string): Unchecked | undefined {
  const isScript = kind === 'verbatim' && (text.startsWith('#!') || file.endsWith('.sh'));
  const index = original.indexOf('\r');
  if (!isScript || index < 0 || text.includes('\r')) return undefined;
  return {
    text: 'This script has DOS line endings, with which it may not run',
    at: { file, line: lineAt(original, index) },
    remedy: 'If it has them on the servers too, convert it with dos2unix, and test it.',
  };
}

const lineAt = (text: string, index: number): number => text.slice(0, index).split('\n').length;

/** Keeps the line numbers. */
function withoutComments(text: string): string {
  return text.replace(quotedOrComment, (found, inQuotes?: string) => inQuotes ?? found.replace(/.+/g, ''));
}
