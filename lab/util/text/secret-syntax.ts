// The pieces from which the patterns for secrets are made. A piece that may fail after it has read some text
// has a limit on its length, so that the time for a search is linear.

/** Two patterns: the text before a secret, and the secret itself. */
export type SecretPattern = readonly [before: string, secret: string];

/** During a search, these noncharacters of Unicode stand for a `$` and a backtick that are really expanded. */
export const expandedDollar = '\ufdd0';
export const expandedBacktick = '\ufdd1';

/**
 * Matches the names of secret parameters: those in the metadata of Debian 12's and 13's resource and fence
 * agents, and similar names. Corosync's `token` is a number.
 */
export const name = String.raw`[\w.-]{0,60}?(?:(?:passw(?:or)?d|passphrase|passcode|secret|community|api[_-]?key|access_?key|[_-]token)[\w-]{0,20}|token(?!=\d+(?![^\s;])|:?[-=]\d+\})|(?<!operation_|transition-)key|key_value|hexadecimal_kg|(?<!by)pass|pwd?|psk|cookie|webhook|masterauth|rediscli_auth)`;

/** Matches the ways to write a quote: in a shell, within another string, and in XML. */
export const quotes = ['"', "'", String.raw`\\"`, '&quot;', '&apos;', '&#34;', '&#39;'];
export const quote = `(?:${quotes.join('|')})`;

/** Matches the rest of a string, without the quote that ends it. */
export const restOfString = (mark: string): string =>
  String.raw`(?:(?!${mark})(?:${mark === '"' ? String.raw`\\.|[^\\\n]` : '.'})){1,8000}(?=${mark})`;

/** A quote that is followed by the next attribute, or by the end of a tag, closes a string. */
const opensString = String.raw`(?![ \t]{1,80}[\w-]{1,80}=["']| ?\/?>(?:<|\s|$))`;
const inQuotes = quotes.map((mark) => `${mark}${opensString}${restOfString(mark)}${mark}`).join('|');
/** In a shell, a word continues after its closing quote, as in `'it'\''s'`. */
const restOfWord = String.raw`(?:(?:\\'|"'")'[^'\n]{0,200}'|\w{1,200}){0,20}`;
const enclosed = String.raw`\{\{[^}\n]{0,200}\}\}|<[^>\n]{0,200}>|\$\([^)"'\n]{0,200}\)|\$?(?:${inQuotes})${restOfWord}`;

/** Matches one character of an unquoted value, but not a character that ends a shell command or a string. */
const plain = String.raw`(?:(?![;&|)}]{1,8}(?!\S)|\\"|&quot;|&#34;)(?:\\ |[^\s"']|'(?=\w)))`;

export const value = `(?:${enclosed}|${plain}{1,100000})`;
/** In a list of options, a connection string or a query, a value ends where the next option begins. */
export const listedValue = String.raw`(?:${enclosed}|(?:(?!(?:[,;]|&(?:amp;)?)[\w.-]{1,80}=)${plain}){1,100000})`;

/** Matches what separates two arguments: in a command, also over several lines, or in a list of strings. */
export const gap = String.raw`(?:(?:[ \t]|\\\n){1,200}|["'], {0,8})`;
export const wordStart = String.raw`(?<=^|[\s"'(=]|&quot;|&apos;)`;
export const word = String.raw`(?:"[^"\n]{0,200}"|'[^'\n]{0,200}'|[^\s"';|&]{1,200})`;

const quotedArgument = String.raw`[ \t](?:-[\w-]{1,40}=?)?(?:'[^'\n]{0,200}'|"[^"\n]{0,200}")`;
export const restOfLine = String.raw`(?:\\\n|.){0,100000}`;
export const restOfCommand = String.raw`(?:\\\n|(?!(?<!&\w{2,4}|&#\d\d);\s|\s[|&][|&\s])(?:${quotedArgument}|.)){0,100000}`;
