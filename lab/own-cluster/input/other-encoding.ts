import { brokenCharacter } from '../../util/input/decode-text.ts';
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

/** Keeps the line numbers. */
function withoutComments(text: string): string {
  return text.replace(quotedOrComment, (found, inQuotes?: string) => inQuotes ?? found.replace(/.+/g, ''));
}
