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

/** Updates `variables` if a command is an assignment. If only a shell could work out the value, the variable becomes unknown. */
export function applyAssignment(command: string, variables: Map<string, string>): void {
  const [, name, written = ''] = /^\s*(?:export )?(\w+)=(.*)/.exec(command) ?? [];
  if (name === undefined) return;
  const value = expandInCommand(written.replace(/\s#.*/, '').trimEnd(), variables).replace(/["']/g, '');
  if (/[$`\s]/.test(value) || value.length > 1000) variables.delete(name);
  else variables.set(name, value);
}

/** A part of a script. Its lines keep the numbers that they have in the script. */
export interface Part {
  /** The file to which the script writes this text; absent for the script itself. */
  path?: string;
  text: string;
}

const hereDocumentStart = /(?<!<)<<-?\s*(['"\\]?)([\w.!@%+-]+)/;
const outputFile = /(?:\bcat\b[^|]*?>(>)?|\btee( +-a| +--append)? )\s*["']?([\w./${}-]+)/;
/** Captures a file below /etc that a redirection, `tee` or `sed -i` changes. */
const changedFile =
  /(?:(?<!-)> ?|\btee (?:-\S+ )*|\bsed (?=(?:-\w+ )*(?:-[a-zA-Z]*i|--in-place)).{0,500} )["']?(\/etc\/[\w./-]+)/g;

/**
 * Splits a script into its own commands, followed by the files that it writes with here-documents.
 * `otherChanges` lists the lines that change a file below /etc in any other way, or overwrite an earlier here-document.
 */
export function partsOf(script: string): { parts: Part[]; otherChanges: { path: string; line: number }[] } {
  const lines = script.split('\n');
  const variables = new Map<string, string>();
  const files = new Map<string, string[]>();
  let open: { delimiter: string; isQuoted: boolean; lines: string[] } | undefined;
  let otherChanges: { path: string; line: number }[] = [];
  const rest = lines.map((line, n) => {
    if (open !== undefined) {
      if (line.trim().replace(/["']$/, '') === open.delimiter) open = undefined;
      else open.lines[n] = open.isQuoted ? line : expandInText(line, variables).replace(/\\([$`\\])/g, '$1');
      return '';
    }
    applyAssignment(line, variables);
    const [whole = '', quote, delimiter] = hereDocumentStart.exec(line) ?? [];
    const [, catAppends, teeAppends, target] = outputFile.exec(line.replace(whole, ' ')) ?? [];
    if (/^\s*#/.test(line)) return line;
    if (delimiter === undefined || target === undefined) {
      for (const [, path = ''] of expandInText(line, variables).replace(/\s+/g, ' ').matchAll(changedFile))
        otherChanges.push({ path, line: n + 1 });
      return line;
    }
    const path = expandInText(target, variables);
    if ((catAppends ?? teeAppends) === undefined) {
      // This overwrites the file, so forget earlier edits. But report an overwritten here-document: it may be meant for another server.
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
