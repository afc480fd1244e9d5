import { basename } from 'node:path/posix';

/** The variables that a script has set so far. Unknown variables stay in the text, and count as placeholders. */
type Variables = ReadonlyMap<string, string>;

/** Expands the variables in a here-document, where only a backslash prevents expansion. The backslashes stay. */
export function expandInText(text: string, variables: Variables): string {
  return text.replace(
    /\\.|\$\{(\w+)\}|\$(\w+)/g,
    (whole, braced?: string, plain?: string) => variables.get(braced ?? plain ?? '') ?? whole,
  );
}

/** Expands variables as the shell does in a command, where single quotes also prevent expansion. */
export function expandInCommand(command: string, variables: Variables): string {
  return command.replace(/"[^"]*"|'[^']*'|[^"']+/g, (part) =>
    part.startsWith("'") ? part : expandInText(part, variables),
  );
}

/** Captures a variable that is set by a loop, by `read`, or on a condition. */
const assignmentAtRunTime =
  /(?:\bfor(?= \w+ in )|(?:^|while|[;|]) *read(?: -r)?|(?:&&|\|\||\bthen|\belse)(?= \w+=)) (\w+)/g;

/** Updates `variables` if a command is an assignment. A value with spaces, or one that only a shell could work out, is unknown. */
export function applyAssignment(command: string, variables: Map<string, string>): void {
  for (const [, changed = ''] of command.matchAll(assignmentAtRunTime)) variables.delete(changed);
  const [, name, written = ''] = /^\s*(?:(?:export|local|readonly) )?(\w+)=(.*)/.exec(command) ?? [];
  if (name === undefined) return;
  const withoutComment = written.replace(/("[^"]*"|'[^']*')|\s#.*|;\s*$/g, '$1').trimEnd();
  const value = expandInCommand(withoutComment, variables).replace(/["']/g, '');
  // An indented assignment is probably in one branch of an `if`. If it changes the value, leave `$name` as a placeholder.
  const isConditional = /^\s/.test(command) && (variables.get(name) ?? value) !== value;
  const isUnknown = /[$`\s]|;\w+=/.test(value) || value.length > 1000 || isConditional;
  variables.set(name, isUnknown ? `$${name}` : value);
}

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
function changedFiles(command: string): string[] {
  const words = command.replace(/\d?> ?\S*/g, '').match(/[^\s"'<;]+/g) ?? [];
  const [from = '', to = ''] = words.slice(-2);
  if (inPlaceEditor.test(command) || otherEditor.test(command))
    return [...new Set([...words.filter((word) => word.includes('/etc/')), to])];
  // `cp drbd.conf /etc/drbd.conf` is not reported, because the audit finds drbd.conf by its name. `cp new.txt /etc/drbd.conf` is.
  const isCopy = /\b(?:s?cp|mv|ln|install|rsync) /.test(command) && basename(from) !== basename(to);
  if (isCopy && to.includes('/etc/')) return [to];
  return [...command.matchAll(outputInEtc)].map(([, path = '']) => path);
}

/**
 * Splits a script into its own commands, followed by the files that it writes with here-documents.
 * `otherChanges` lists the lines that may change a file in any other way, or overwrite an earlier here-document.
 */
export function partsOf(script: string): { parts: Part[]; otherChanges: { path: string; line: number }[] } {
  const lines = script.split('\n');
  const variables = new Map<string, string>();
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
    applyAssignment(line, variables);
    const [whole = '', quote, delimiter] = hereDocumentStart.exec(line) ?? [];
    const [, catAppends, teeAppends, target] = outputFile.exec(line.replace(whole, ' ')) ?? [];
    if (delimiter === undefined || target === undefined) {
      unfinished += ` ${expandInText(line, variables)}`;
      if (line.endsWith('\\')) return line;
      for (const command of unfinished.replace(/[\s\\]+/g, ' ').match(/(?:"[^"]*"|'[^']*'|[^;&|])+/g) ?? [])
        for (const path of changedFiles(command)) otherChanges.push({ path, line: n + 1 });
      unfinished = '';
      return line;
    }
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
