import { statementsOf, type Line, type Place, type Source } from '../source.ts';
import { prompt } from '../input/shell-scripts.ts';
import { expandInCommand, expandInText, scriptReader } from '../input/shell-variables.ts';

const program = String.raw`(?:sudo )?crm(?: -[\w-]+)*`;
/** Matches the prefix of a statement: `crm configure` in a shell, `configure` in a file for crm -f, or crmsh's prompt. */
const prefixPattern = String.raw`(?:(?:${program} )?configure\b|crm\([^)]*\)configure#)`;

const prefix = new RegExp(String.raw`^[ \t]*${prefixPattern}[ \t]*`);
const shellCommand = new RegExp(String.raw`^${program} configure\s+\w`);
const hereDocument = new RegExp(String.raw`^${program}(?: configure)?\s*<<-?\s*['"\\]?([\w.!@%+-]+)`);
const definition =
  /^(?:node|primitive|rsc_template|tag|fencing_topology|group|clone|ms|master|coll?ocation|order|location|property|rsc_defaults|op_defaults)\s+[\w$]/;
const quotedDelimiter = /<<-?\s*['"\\]/;
const promptLine = new RegExp(`${prompt}.*`);
const sessionCommand = /^[ \t]*(?:commit|verify|show|end|exit|quit|bye)[ \t]*$/;

/**
 * Converts a shell script, or a script for `crm -f`, to the format of `crm configure show`. Every line keeps its number.
 * @returns the converted source, and in `foreign` the commands of other programs, which are left out
 */
export function plainCrmsh(source: Source): { source: Source; foreign: Line[] } {
  const statements = statementsOf(source);
  const isScript = statements.some(({ text }) => shellCommand.test(text) || hereDocument.test(text));
  const { markers, foreign } = isScript ? notForCrmsh(statements) : { markers: [], foreign: [] };
  const leftOut = new Set([...markers, ...foreign]);
  const starts = new Map(statements.map((statement) => [statement.at.line, statement]));
  const { variables, read } = scriptReader();
  let statement: Line | undefined;
  let opener: Line | undefined;
  const lines = source.text.split('\n').map((line, n) => {
    statement = starts.get(n + 1) ?? statement;
    if (statement !== undefined && leftOut.has(statement)) {
      if (starts.has(n + 1)) read(statement.text);
      opener = hereDocument.test(statement.text) ? statement : undefined;
      return '';
    }
    const plain = line.replace(prefix, '').replace(sessionCommand, '').replace(promptLine, '').trimEnd();
    return isScript ? afterShell(plain, opener, variables) : plain;
  });
  return { source: { ...source, text: lines.join('\n') }, foreign };
}

/** Returns the statements of sources that `plainCrmsh` has converted. `words` has one element: the whole statement. */
export function crmshCommands(sources: readonly Source[]): { words: string[]; at: Place }[] {
  // crmsh has words such as #uname, so # starts a comment only at the beginning of a line.
  const uncommented = (line: string): string => (/^\s*#(?!uname|kind|id\b)/.test(line) ? '' : line);
  const statements: Line[] = [];
  for (const statement of sources.flatMap((source) => statementsOf(source, uncommented))) {
    const last = statements.at(-1);
    // Rejoin long lines that a mail program or web page has wrapped.
    if (last !== undefined && /^(?:[\w$-]+=|(?:params|meta|op)\s)/.test(statement.text))
      last.text += ` ${statement.text}`;
    else statements.push(statement);
  }
  return statements.map(({ text, at }) => ({ words: [text.replace(operation, withAgentOptionsLast)], at }));
}

const operation = /(\sop\s+\w+)((?:\s+[\w-]+=(?:"[^"]*"|\S+))+)/g;

/** Moves agent options, such as depth, to the end of an `op` clause. Unlike older versions, current crmsh requires this. */
function withAgentOptionsLast(_: string, head: string, options: string): string {
  const isForAgent = (option: string): number => Number(/^(?:depth|OCF_\w+)=/.test(option));
  const all = options.match(/[\w-]+=(?:"[^"]*"|\S+)/g) ?? [];
  return [head, ...all.toSorted((a, b) => isForAgent(a) - isForAgent(b))].join(' ');
}

/** Returns a script's line as crmsh receives it after shell expansion. `opener` starts the enclosing here-document, if any. */
function afterShell(line: string, opener: Line | undefined, variables: ReadonlyMap<string, string>): string {
  if (opener !== undefined && quotedDelimiter.test(opener.text)) return line;
  const expand = opener === undefined ? expandInCommand : expandInText;
  return expand(line, variables).replace(/\\([$#*])/g, '$1');
}

/** Returns the lines that begin or end a here-document for crmsh, and the commands of other programs (`foreign`). */
function notForCrmsh(statements: readonly Line[]): { markers: Line[]; foreign: Line[] } {
  const markers: Line[] = [];
  const foreign: Line[] = [];
  let delimiter: string | undefined;
  for (const statement of statements) {
    const { text } = statement;
    const opened = hereDocument.exec(text)?.[1];
    if (opened !== undefined || text === delimiter) {
      markers.push(statement);
      delimiter = opened;
    } else if (delimiter === undefined && !prefix.test(text) && !definition.test(text))
      foreign.push(statement);
  }
  return { markers, foreign };
}
