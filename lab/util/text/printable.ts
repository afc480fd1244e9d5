import { stripVTControlCharacters } from 'node:util';

/**
 * Turns untrusted text into one line that is safe for a terminal: it cannot move the cursor, change colours
 * or reverse the text direction. Control and bidirectional formatting characters become `�`; line breaks and
 * tabs become a space.
 */
export function printable(text: string): string {
  return text.replace(/[\t\n\r\u2028\u2029]+/g, ' ').replace(unsafe, '\ufffd');
}

/**
 * Like `printable`, but keeps line breaks and tabs, e.g. for a log. Escape sequences, which colour many logs,
 * are removed.
 */
export function printableLines(text: string): string {
  return stripVTControlCharacters(text)
    .split(/\r*\n/)
    .map((line) => line.split('\t').map(printable).join('\t'))
    .join('\n');
}

const unsafe = /\p{Cc}|\p{Bidi_Control}/gu;
