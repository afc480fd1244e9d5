/** The variables that a script has set so far. Unknown variables stay in the text, and count as placeholders. */
type Variables = ReadonlyMap<string, string>;

/** Expands variables as the shell does in a here-document, where only a backslash prevents expansion. */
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

/** A part of a script. Its lines keep the numbers that they have in the script. */
export interface Part {
  /** The file to which the script writes this text; absent for the script itself. */
  path?: string;
  text: string;
}

const hereDocumentStart = /<<-?\s*(['"\\]?)(\w+)/;
const outputFile = /(?:\bcat\b[^|]*?>>?|\btee(?: +-a)? )\s*["']?([\w./${}-]+)/;

/** Splits a script into its own commands, followed by the files that it writes with here-documents. */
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
    const [whole = '', quote, delimiter] = hereDocumentStart.exec(line) ?? [];
    const target = outputFile.exec(line.replace(whole, ' '))?.[1];
    if (delimiter === undefined || target === undefined || /^\s*#/.test(line)) return line;
    const path = expandInText(target, variables);
    const body = files.get(path) ?? lines.map(() => '');
    files.set(path, body);
    open = { delimiter, isQuoted: quote !== '', lines: body };
    return '';
  });
  return [{ text: rest.join('\n') }, ...[...files].map(([path, body]) => ({ path, text: body.join('\n') }))];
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
