// People write passwords into comments and descriptions in any words, so no rule can recognise them there. Patches
// and records have such text only if it consists of a few words that are known to be harmless.

const quoted = String.raw`"(?:\\[^]|[^"\\])*"|'[^']*'`;
const restOfLine = String.raw`(?:\\\r?\n|.)*`;

/** Each is matched on its own, so that a mistaken match of one cannot hide a match of another. */
const freeTexts = [
  /<!--[^]*?(?:-->|$)/g,
  // Jinja.
  /(?<!\$)\{#[^]*?#\}/g,
  // `#uname` is an attribute in a rule.
  new RegExp(String.raw`(?:^[ \t]*#|(?<!&)#(?!(?:uname|kind|id)(?:"| (?:eq|ne) )))${restOfLine}`, 'gm'),
  // keepalived, outside quotes.
  /!(?<=^(?:[^"\n]|"[^"\n]*")*)(?<!(?:<|\bif |\bwhile |\[ )!)(?!=).*/gm,
  /^[ \t]*(?:;|\/\/).*/gm,
  // DRBD ignores such a section. It ends at a brace that is indented like its beginning.
  /^([ \t]*)skip\b[^{]*\{(?:.*\}[ \t]*$|[^]*?(?:^\1\}|$(?![^])))/gm,
  // A here-document that a script does not use.
  /^[ \t]*(?::[ \t]*)?<<-?[ \t]*["']?(\w+)[^]*?^\s*\1$/gm,
  /^[ \t]*(?:echo|printf|logger|:)[ \t][^>|\n]*$/gm,
  // As an attribute, as the name of a pair, or as a command of pcs.
  new RegExp(String.raw`\b(?:description|comment)\b(?:\s*=\s*(?:${quoted})|(?:${quoted}|\\\r?\n|.)*)`, 'gi'),
  /<nvpair\b[^<]*?\bname=["'](?:description|comment)["'][^<]*/gi,
];

/** Units, and the words with which people note an earlier value. A longer number may be a PIN, unless it is round. */
const harmlessWord =
  /^(?:description|comment|echo|in|was|is|not|the|done|default|ms|s|secs?|(?:milli)?seconds?|minutes?|\d{1,3}0{0,3}(?:m?s)?)$/i;

/** Returns a test for the free text in a file. The names of the file's own options are harmless too. */
function harmlessIn(file: string): (text: string) => boolean {
  const code = freeTexts.reduce((text, pattern) => text.replace(pattern, ''), file);
  const options = new Set(code.match(/(?<=^[ \t]*)[a-z_-]+(?=:? +\d)|(?<= )[a-z_-]+(?==["']?\d)/gm));
  return (text) =>
    text
      .replace(/^<!--|-->$/g, '')
      .split(/[\s#;:=,."'()]+|^!|-{2,}|\*{2,}/)
      .every((word) => word === '' || harmlessWord.test(word) || options.has(word));
}

/** Replaces the comments and descriptions in a line, unless they are harmless. */
export function withoutFreeText(line: string): string {
  const isHarmless = harmlessIn(line);
  return freeTexts.reduce(
    (text, pattern) => text.replace(pattern, (found) => (isHarmless(found) ? found : '…')),
    line,
  );
}

/**
 * Returns the lines that a patch must not show, and those that it shows only where it must: harmless comments, and
 * quoted text such as the arguments of a script.
 * @param lines each with its ending
 */
export function freeTextLines(lines: readonly string[]): { hidden: Set<string>; avoided: Set<string> } {
  const text = lines.join('');
  const isHarmless = harmlessIn(text);
  const hidden = new Set<string>();
  const avoided = new Set(
    lines.filter((line) => line.match(new RegExp(quoted, 'g'))?.some((each) => /\s/.test(each))),
  );
  for (const pattern of freeTexts) {
    let line = 0;
    let position = 0;
    for (const { 0: found, index } of text.matchAll(pattern)) {
      line += text.slice(position, index).split('\n').length - 1;
      position = index;
      const own = lines.slice(line, line + found.trimEnd().split('\n').length);
      for (const each of own) (isHarmless(found) ? avoided : hidden).add(each);
    }
  }
  return { hidden, avoided };
}
