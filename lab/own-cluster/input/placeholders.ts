import { linesOf, uncommented, type Line, type Source } from '../source.ts';

const everywhere =
  /\{\{[^}]*\}\}|\{%|<%[^%]*%>|\b(?=[\d.]*[xy])(?:(?:\d{1,3}|[xy]{1,3})\.){3}(?:\d{1,3}|[xy]{1,3})\b|\b(?:change_?me|replace_?me|your[_-]\w+)\b/i;
const inBrackets = /<[A-Za-z][\w .-]{0,60}>/;
/** crmsh has words such as $id=. */
const variable = /\$\{[^}]*\}|\$[A-Za-z_][\w-]*(?![\w=-])/;

/** Returns what a template or a guide left for its user to fill in. */
export function placeholdersIn(source: Source): Line[] {
  const { kind } = source;
  if (!['ha.cf', 'haresources', 'corosync', 'drbd', 'cib', 'crmsh', 'pcs', 'exports'].includes(kind))
    return [];
  return linesOf(source).flatMap(({ text, at }) => {
    const said = uncommented(text);
    // A quoted text with a space is a command, which may use variables. Scripts of pcs set their own.
    const plain =
      kind === 'cib' ? '' : said.replace(/"[^"]*"/g, (quoted) => (quoted.includes(' ') ? '' : quoted));
    const found =
      everywhere.exec(said) ?? inBrackets.exec(plain) ?? (kind === 'pcs' ? null : variable.exec(plain));
    return found === null ? [] : [{ text: found[0], at }];
  });
}
