import { linesOf, uncommented, withLines, clusterKinds, type Line, type Source } from './source.ts';

const templateMarker =
  /\{\{[^}]*\}\}|\{%.*?%\}|<%[^%]*%>|%[A-Z]\w{2,}%|@[A-Z][A-Z\d_]{2,}@|\b(?=[\d.]*[xy])(?:(?:\d{1,3}|[xy]{1,3})\.){3}(?:\d{1,3}|[xy]{1,3})\b|\b(?:change_?me|replace_?me|your[_-]\w+)\b/i;
const inBrackets = /(?<!<)<[A-Za-z][\w .-]{0,60}>/;
/** Matches a shell variable or a command substitution, but not a crmsh keyword such as $id=. */
const variable = /\$\{[^}]*\}|\$[A-Za-z_][\w-]*(?![\w=-])|\$[\d@]|\$\([^)]*\)|`[^`]*`/;
const beforeNumber =
  /(?:\/dev\/drbd|\/|\b(?:\w*netmask|minor|node-?id|\w*time(?:out)?|\w*dead|keepalive|\w*votes|priority|fsid)\W+)$/;
const beforeAddress = /\b(?:\w*addr(?:ess)?|ip|ipv4|ucast \S+|ping|IPaddr2?)\W+$/;
const maxReplacementsPerLine = 50;

/**
 * Returns true if a name contains a made-up value (see `madeUpValue`), i.e. the user's file had a placeholder
 * there.
 */
export function hasPlaceholder(name: string): boolean {
  return /unknown-\d|^198\.18\.255\./.test(name);
}

export function maskPlaceholders(text: string): string {
  return text.replace(/unknown-\d+|198\.18\.255\.\d+/g, '<placeholder>');
}

/**
 * Returns a valid value to replace a placeholder, so that the rest of the file can be parsed. Equal
 * placeholders get equal values.
 * @param before the text to the left of the placeholder, which shows whether a port, a number, an address or
 *   a name is expected
 */
export function madeUpValue(placeholder: string, before: string): string {
  const letters = Array.from(placeholder.replace(/\s/g, ''));
  const n = 1 + (letters.reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 65_521, 0) % 250);
  if (/^(?:\{%|<%(?!=))/.test(placeholder)) return '';
  if (/\d:$|\b(?:port\w*|token|consensus)\W+$/.test(before)) return String(7000 + n);
  if (beforeNumber.test(before) && !/\w\/(?<!\d\/)$/.test(before)) return String(1 + (n % 30));
  if (beforeAddress.test(before) || /^[\dxy.]+$/i.test(placeholder)) return `198.18.255.${n}`;
  if (/\bdevice\W+$/.test(before)) return `/dev/drbd${n}`;
  if (/\bprotocol\W+$/.test(before)) return 'C';
  if (/\bmeta-disk\W+$/.test(before)) return 'internal';
  return /\b(?:disk|directory)\W+$/.test(before) ? `/dev/unknown-${n}` : `unknown-${n}`;
}

/**
 * Replaces the placeholders that a template or a guide left for its user to fill in, and lists the first one
 * of each line.
 */
export function withoutPlaceholders(source: Source): { source: Source; placeholders: Line[] } {
  const { kind } = source;
  const placeholders: Line[] = [];
  if (![...clusterKinds, 'exports'].includes(kind) || kind === 'pcs-config') return { source, placeholders };
  const find = (text: string): string | undefined => {
    const code = uncommented(text);
    // `$name` is not a placeholder in a quoted command (text with a space), nor in pcs scripts and
    // keepalived.conf. What a script passes to crmsh is already expanded, so there it is one even in quotes.
    const isCommand = (quoted: string): boolean => quoted.includes(' ') && source.lines === undefined;
    const plain =
      kind === 'cib' ? '' : code.replace(/"[^"]*"/g, (quoted) => (isCommand(quoted) ? '' : quoted));
    return (
      templateMarker.exec(code) ??
      inBrackets.exec(plain) ??
      (kind === 'pcs' || kind === 'keepalived' ? null : variable.exec(plain))
    )?.[0];
  };
  const filledIn = ({ text: written, at }: Line): string => {
    // In a pcs script, skip all lines except pcs commands, variable assignments and indented (continuation)
    // lines.
    if (kind === 'pcs' && !/\bpcs\b|^\s*\w+=|^\s/.test(written)) return written;
    // Skip XML tags, which look like placeholders. crmsh prints XML for anything that its own syntax cannot
    // express.
    if (kind === 'crmsh' && /^\s*(?:xml\s+)?<\/?[a-z][\w-]*(?:>|\s+[\w-]+=")/.test(written)) return written;
    let text = written;
    for (let n = 0; n < maxReplacementsPerLine; n++) {
      const found = find(text);
      if (found === undefined) break;
      const before = text.slice(0, text.indexOf(found));
      if (n === 0) placeholders.push({ text: found, at });
      text = before + madeUpValue(found, before) + text.slice(before.length + found.length);
    }
    return text;
  };
  const lines = linesOf(source).map((line) => ({ ...line, text: filledIn(line) }));
  if (source.lines !== undefined) return { source: withLines(source, lines), placeholders };
  return { source: { ...source, text: lines.map(({ text }) => text).join('\n') }, placeholders };
}
