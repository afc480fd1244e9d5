/** A browser may break a line after any hyphen. These functions keep it from doing so within a command. */
import { h, type Html } from '../../shared/html.ts';

const optionWithValue = String.raw`--[a-z]\S*(?: [^\s-]\S*)?`;
const options = new RegExp(String.raw`(?<!\S)(${optionWithValue})`);
const optionsAndHyphenatedWords = new RegExp(String.raw`(?<!\S)(${optionWithValue}|\S*-\S+)`);

/** Keeps each option on one line with its value, e.g. `--set deadtime=5`, unless it is longer than a line. */
export const withWholeOptions = (text: string): Html => keptWhole(text, options);

/** Does the same for words with a hyphen, such as `hard-halt`. */
export const withWholeWords = (command: string): Html => keptWhole(command, optionsAndHyphenatedWords);

/** @param pattern has one group, so every second part of the split text is a match */
function keptWhole(text: string, pattern: RegExp): Html {
  const parts = text.split(pattern);
  return h`${parts.map((part, i) => (i % 2 === 0 ? part : h`<span class="whole">${part}</span>`))}`;
}
