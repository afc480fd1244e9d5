import { basename, join } from 'node:path/posix';
import { expandInText, scriptReader } from './shell-variables.ts';

/** A part of a script. Its lines keep the numbers that they have in the script. */
export interface Part {
  /** The file to which the script writes this text; absent for the script itself. */
  path?: string;
  text: string;
}

const hereDocumentStart = /(?<!<)<<-?\s*(['"\\]?)([\w.!@%+-]+)/;
const outputFile = /(?:\bcat\b[^|]*?>(>)?|\btee( +-a| +--append)? )\s*["']?([\w./${}-]+)/;
const inPlaceEditor = /\b(?:sed|perl|ruby|g?awk) (?:\S+ ){0,20}(?:-[a-z0E]*i|--in-place)/;
const otherEditor = /^ ?(?:sudo )?(?:patch|ed|ex|crudini|sponge) /;
const outputInEtc = /(?:(?<!-)> ?|\btee (?:-\S+ ){0,9}|\bof=| -[oO] ?)["']?([\w${}]*\/etc\/[\w./-]+)/g;

/** Returns the words of a command that may name a file that it changes. */
function changedFiles(command: string, isSupplied: (name: string) => boolean): string[] {
  const words = command.replace(/\d?> ?\S*/g, '').match(/[^\s"'<;]+/g) ?? [];
  const [from = '', to = ''] = words.slice(-2);
  if (inPlaceEditor.test(command) || otherEditor.test(command))
    return [...new Set([...words.filter((word) => word.includes('/etc/')), to])];
  // `cp drbd.conf /etc/` needs no report if the audit has that drbd.conf. Neither does a copy to the same path on another server.
  const target = /(?:\/|\.d|\/etc|\/corosync|\/keepalived)$/.test(to) ? join(to, basename(from)) : to;
  const isKnown = basename(from) === basename(target) && isSupplied(basename(from));
  const isCopy = /\b(?:s?cp|mv|ln|install|rsync) /.test(command) && !target.endsWith(`:${from}`);
  if (isCopy && !isKnown && target.includes('/etc/')) return [target];
  return [...command.matchAll(outputInEtc)].map(([, path = '']) => path);
}

/**
 * Splits a script into its own commands, followed by the files that it writes with here-documents.
 * `otherChanges` lists the lines that may change a file in any other way, or overwrite an earlier here-document.
 * @param isSupplied returns true if the user has supplied a file of this name
 */
export function partsOf(
  script: string,
  isSupplied: (name: string) => boolean = () => false,
): { parts: Part[]; otherChanges: { path: string; line: number }[] } {
  const lines = script.split('\n');
  const { variables, read } = scriptReader();
  const files = new Map<string, string[]>();
  let open: { delimiter: string; isQuoted: boolean; lines: string[] } | undefined;
  let otherChanges: { path: string; line: number }[] = [];
  let unfinished = ''; // Collects the lines of a command that a backslash continues.
  const rest = lines.map((line, n) => {
    if (open !== undefined) {
      if (line.trim().replace(/["']$/, '') === open.delimiter) open = undefined;
      else open.lines[n] = open.isQuoted ? line : expandInText(line, variables).replace(/\\([$`\\])/g, '$1');
      return '';
    }
    if (/^\s*#/.test(line)) return line;
    if (!line.endsWith('\\')) read(`${unfinished} ${line}`.replaceAll('\\ ', ' '));
    const [whole = '', quote, delimiter] = hereDocumentStart.exec(line) ?? [];
    const [, catAppends, teeAppends, target] = outputFile.exec(line.replace(whole, ' ')) ?? [];
    if (delimiter === undefined || target === undefined) {
      unfinished += ` ${expandInText(line, variables)}`;
      if (line.endsWith('\\')) return line;
      for (const command of unfinished.replace(/[\s\\]+/g, ' ').match(/(?:"[^"]*"|'[^']*'|[^;&|])+/g) ?? [])
        for (const path of changedFiles(command, isSupplied)) otherChanges.push({ path, line: n + 1 });
      unfinished = '';
      return line;
    }
    if (unfinished !== '') unfinished += ';'; // The here-document ends the continued command.
    const path = expandInText(target, variables);
    if ((catAppends ?? teeAppends) === undefined) {
      // This overwrites the file, so forget earlier edits. But report it if it replaces a here-document, which may be for another server.
      otherChanges = otherChanges.filter((each) => each.path !== path);
      if (files.delete(path)) otherChanges.push({ path, line: n + 1 });
    }
    const body = files.get(path) ?? lines.map(() => '');
    files.set(path, body);
    open = { delimiter, isQuoted: quote !== '', lines: body };
    return '';
  });
  const written = [...files].map(([path, body]) => ({ path, text: body.join('\n') }));
  return { parts: [{ text: rest.join('\n') }, ...written], otherChanges };
}

/** Matches the prompt of a shell, such as `[root@oak ~]# ` or `root@oak:~# `. */
export const prompt = String.raw`^[ \t]*(?:\[[\w.-]+@[^\]\n]*\][#$]|[\w.-]+(?:@[\w.-]+)?:[~/]\S* ?[#$]|\$)(?: +|$)`;

/** Returns only the typed commands from a transcript of a terminal session. Every line keeps its number. */
export function commandsInTranscript(session: string): string {
  const start = new RegExp(prompt);
  let continues = false;
  const lines = session.split('\n').map((line) => {
    const typed = continues ? line.replace(/^> /, '') : start.test(line) ? line.replace(start, '') : '';
    continues = typed.trimEnd().endsWith('\\');
    return typed;
  });
  return lines.join('\n');
}
