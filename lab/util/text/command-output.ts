import { hidden, shownCommand } from './shown-command.ts';

const word = /[\p{L}\p{N}]+/gu;
/** Matches a value with its punctuation, which may cut a password into words that are too short to look for. */
const value = /[^\s'"=:@/]{4,}/g;

/** Returns a function that removes the hidden words of commands from their output, which may repeat them. */
export function outputHider(commands: readonly string[]): (output: string) => string {
  const shown = commands.map((each) => shownCommand([each])).join(' ');
  const hiddenMatches = (pattern: RegExp): string[] => {
    const harmless = new Set(shown.match(pattern));
    return (commands.join(' ').match(pattern) ?? []).filter(
      (each) => each.length >= 3 && !harmless.has(each),
    );
  };
  const words = hiddenMatches(word);
  const punctuated = hiddenMatches(value).filter((each) => each.match(word)?.[0] !== each);
  // A password may follow the letter of its option, and only the end of the output is kept.
  const isHidden = (text: string): boolean =>
    words.some(
      (each) =>
        each === text ||
        (text.length >= 4 && each.endsWith(text)) ||
        (each.length >= 6 && text.includes(each)),
    );
  return (output) =>
    punctuated
      .reduce((text, each) => text.replaceAll(each, hidden), output)
      .replaceAll(word, (text) => (isHidden(text) ? hidden : text));
}
