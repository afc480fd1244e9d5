import { printable } from '../../lab/util/text/printable.ts';

/** A row of a table; the cells are Markdown. */
export function tableLine(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`;
}

/**
 * Escapes untrusted text so that it stays plain text. Markdown punctuation gets a backslash; angle brackets
 * and `&` become entities. A zero-width space breaks what GitHub would turn into links: `@name`, `#12`,
 * `www.`, `http://`.
 */
export function escapeMarkdown(text: string): string {
  return printable(text)
    .replace(/\p{Cs}/gu, '\ufffd')
    .replace(/[\\`*_{}[\]()!|~$]/g, '\\$&')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replace(/[@#]|:(?=\/\/)|\bwww(?=\.)|\bGH(?=-\d)/gi, '$&\u200b')
    .replace(/^([+-]|\d+[.)])(?=\s)/, '\\$1')
    .trim();
}
