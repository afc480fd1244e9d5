// What the parsers of all formats share. A parser takes lines, so that its tokens know their places in the user's
// files. It reports an error as data and goes on, because an editor also gets templates with unfilled fields.
import { firstLineOf, linesOf, type ContinuedLines, type Line, type Token } from '../source.ts';

/** Returns the lines of a text that is being edited. An editor needs only the spans of its tokens. */
export const linesIn = (text: string): Line[] => linesOf({ file: '', text });

/** Returns the matches of a pattern in the joined lines. */
export function tokensIn(lines: readonly Line[], pattern: RegExp): Token[] {
  const whole = lines.map(({ text }) => text).join('\n');
  let current = -1;
  let nextStart = 0;
  return [...whole.matchAll(pattern)].map(({ 0: text, index: from }) => {
    while (nextStart <= from) nextStart += (lines[++current]?.text.length ?? 0) + 1;
    return { text, at: lines[current]?.at ?? firstLineOf(), from, to: from + text.length };
  });
}

/** Joins the lines of a statement. Spaces replace what is between them, so that no character moves. */
export function asOneToken([first, ...rest]: ContinuedLines): Token {
  let { text } = first;
  for (const part of rest.filter((each) => each.text !== ''))
    text = text.padEnd(part.from - first.from) + part.text;
  text = text.trimEnd();
  return { ...first, text, to: first.from + text.length };
}

/** Returns the matches of a pattern within a token. */
export function wordsIn(token: Token, pattern: RegExp): Token[] {
  return tokensIn([token], pattern).map((word) => ({
    ...word,
    from: token.from + word.from,
    to: token.from + word.to,
  }));
}

/** Returns the rest of a token after its beginning `head`. */
export function restAfter(token: Token, head: string): Token {
  return { ...token, text: token.text.slice(head.length), from: token.from + head.length };
}
