/**
 * Returns a double-quoted Ruby literal with exactly this text. Quotes, backslashes, interpolations and line
 * breaks are escaped, and so are invisible characters (control and format characters, separators).
 * @throws TypeError for a lone surrogate, which a Ruby string cannot hold
 */
export function rubyString(value: string): string {
  if (/\p{Cs}/u.test(value)) throw new TypeError(`no Ruby string can hold ${JSON.stringify(value)}`);
  const inner = value.replace(
    /["\\]|#(?=[{$@])|[\p{C}\p{Z}]/gu,
    (character) => escapes[character] ?? codePoint(character),
  );
  return `"${inner}"`;
}

const escapes: Readonly<Record<string, string>> = {
  ' ': ' ',
  '"': '\\"',
  '\\': '\\\\',
  '#': '\\#',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
};

function codePoint(character: string): string {
  return `\\u{${(character.codePointAt(0) ?? 0).toString(16)}}`;
}

/** A Ruby array of literals: `["sv01", "sv02"]`. */
export function rubyStrings(values: readonly string[]): string {
  return `[${values.map(rubyString).join(', ')}]`;
}

/**
 * Wraps text into unindented Ruby comment lines. Line breaks become spaces, so the text cannot escape from
 * the comment. Text that Ruby would read as a magic comment (`frozen_string_literal: true` alone on a line,
 * anything between `-*-`; see Ruby's doc/syntax/comments.rdoc) is altered.
 */
export function hashComment(text: string, width = 98): string[] {
  const words = text
    .replace(/[\p{C}\p{Z}]+/gu, ' ')
    .replace(/-\*(?=-)/g, '- * ')
    .trim()
    .split(' ');
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.at(-1);
    if (last === undefined || last.length + 1 + word.length > width) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines.map((line) => (magicPattern.test(line) ? `# - ${line}` : `# ${line}`.trimEnd()));
}

const magicPattern =
  /^['":; ]*(?:frozen[_-]string[_-]literal|warn[_-]indent|shareable[_-]constant[_-]value|(?:en)?coding) *[:=]/i;

/**
 * Formats multi-line text as a here-document that Ruby does not interpolate. `opening` ends the current line,
 * and `following` holds the lines after it. Falls back to a string literal if a here-document would not
 * preserve the text exactly (no final newline, carriage returns, invisible characters, every line indented).
 */
export function rubyText(text: string): { opening: string; following: string[] } {
  if (!fitsHereDocument(text)) return { opening: rubyString(text), following: [] };
  const lines = text.slice(0, -1).split('\n');
  let label = 'SCRIPT';
  while (lines.some((line) => line.trim() === label)) label += '_';
  return { opening: `<<~'${label}'`, following: [...indented(lines), label] };
}

/** `<<~` takes the smallest indentation off every line, so at least one line must be unindented. */
function fitsHereDocument(text: string): boolean {
  return (
    text.endsWith('\n') &&
    !/[^\P{C}\n\t]|[\u2028\u2029]/u.test(text) &&
    !/^[ \t]+$/mu.test(text) &&
    /^[^ \t\n]/mu.test(text)
  );
}

export function indented(lines: readonly string[]): string[] {
  return lines.map((line) => (line === '' ? '' : `  ${line}`));
}

export function block(opening: string, body: readonly string[]): string[] {
  return [opening, ...indented(body), 'end'];
}
