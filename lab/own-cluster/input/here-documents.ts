import { expandInText } from '../formats/shell-variables.ts';

/** A text with the lines of the file that it is in. */
export interface Part {
  /** Where the script writes it; absent for the script itself. */
  path?: string;
  text: string;
}

const opens = /<<-?\s*(['"\\]?)(\w+)/;
const writes = /(?:\bcat\b[^|]*?>>?|\btee(?: +-a)? )\s*["']?([\w./${}-]+)/;

/** Takes a script apart into the files that it writes with here-documents, and the rest. */
export function partsOf(script: string): Part[] {
  const lines = script.split('\n');
  const variables = new Map<string, string>();
  const files = new Map<string, string[]>();
  let open: { delimiter: string; isQuoted: boolean; lines: string[] } | undefined;
  const rest = lines.map((line, n) => {
    if (open !== undefined) {
      if (line.trim().replace(/["']$/, '') === open.delimiter) open = undefined;
      else open.lines[n] = open.isQuoted ? line : expandInText(line, variables);
      return '';
    }
    const [, name, , value = ''] = /^\s*(?:export )?(\w+)=(["']?)([^$`"'\s]*)\2\s*$/.exec(line) ?? [];
    if (name !== undefined) variables.set(name, value);
    const [whole = '', quote, delimiter] = opens.exec(line) ?? [];
    const target = writes.exec(line.replace(whole, ' '))?.[1];
    if (delimiter === undefined || target === undefined || /^\s*#/.test(line)) return line;
    const path = expandInText(target, variables);
    const own = files.get(path) ?? lines.map(() => '');
    files.set(path, own);
    open = { delimiter, isQuoted: quote !== '', lines: own };
    return '';
  });
  return [{ text: rest.join('\n') }, ...[...files].map(([path, own]) => ({ path, text: own.join('\n') }))];
}
