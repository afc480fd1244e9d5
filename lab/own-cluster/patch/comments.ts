// People write passwords into comments in any words, so a patch shows a comment only where it must.
import { isSecretName } from '../../util/text/secrets.ts';

/** Matches the comments of shells, of the cluster's programs, and of XML. `#uname` is an attribute in a rule. */
const comment =
  /<!--[^]*?(?:-->|$(?![^]))|(?<![^\s;{}])(?:#(?!uname\b|kind\b|id\b)|(?<!(?:\bif|\bwhile|\[) )!(?![=\w]))[^\n]*|^[ \t]*[!;][^\n]*/gm;

/** Returns the comment in each line of a text; empty if it has none. */
function commentsByLine(text: string): string[] {
  const comments = text.split('\n').map(() => '');
  let [line, position] = [0, 0];
  for (const { 0: found, index } of text.matchAll(comment)) {
    line += text.slice(position, index).split('\n').length - 1;
    position = index;
    for (const [n, part] of found.split('\n').entries())
      comments[line + n] = `${comments[line + n] ?? ''} ${part}`;
  }
  return comments;
}

const wordsOf = (text: string): string[] => text.match(/[^\s"'`()<>[\]{},;:=/]+/g) ?? [];
const aboutLogins =
  /pass ?(?:w|phrase)|kennwort|credential|\blog ?(?:in|on)\b|\bpin\b|\b(?:root|admin)\s*[/:]\s*\S/i;
/** Matches a word of a language, a number with its unit, a date, an address, a version or a line of dashes. */
const ordinaryWord =
  /^[#!*-]*(?:\p{L}+(?:[_.-]\p{L}+)*|[\d.-]+(?:%|[a-z]{1,3})?|[a-z]{0,4}v\d[\d.]*|[\p{P}\p{S}]*)[.!?]*$/iu;

/**
 * Returns the lines that have a comment, and those whose comment speaks of a login, or has a word that may be a
 * password.
 * @param lines each with its ending
 */
export function commentedLines(lines: readonly string[]): { all: Set<string>; suspect: Set<string> } {
  const text = lines.join('');
  const comments = commentsByLine(text);
  const inSettings = new Set(wordsOf(text.replaceAll(comment, '')));
  const isSuspect = (word: string): boolean => {
    const bare = word.replace(/^[#!]+|[.!?]+$/g, '');
    // Corosync's token is a timer.
    return isSecretName(bare) ? !/^token$/i.test(bare) : !ordinaryWord.test(word) && !inSettings.has(bare);
  };
  const linesWith = (matches: (comment: string) => boolean) =>
    new Set(lines.filter((_, n) => matches(comments[n] ?? '')));
  return {
    all: linesWith((each) => each !== ''),
    suspect: linesWith((each) => aboutLogins.test(each) || wordsOf(each).some(isSuspect)),
  };
}
