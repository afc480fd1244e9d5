import { changesCluster, crmWordsOf } from '../../shell/cluster-commands.ts';
import { argumentsOf, type ShellCommand, type Text } from '../../model/shell-command.ts';
import { actsOnCluster, leftOutOf, scriptOf, type LeftOut } from '../../shell/left-out.ts';
import { prompt } from '../../shell/transcript.ts';
import { linesOf, withLines, type Line, type Place, type Source } from '../../source.ts';
import { withoutSecretsOfScript } from '../../shell/expansions.ts';
import { withoutPrefix, parseCrmsh } from './syntax.ts';

type ScriptLine = Pick<Text, 'text' | 'line'>;

const definition =
  /^(?:node|primitive|rsc_template|tag|fencing_topology|group|clone|ms|master|coll?ocation|order|location|property|rsc_defaults|op_defaults)$/;
const promptLine = new RegExp(`${prompt}.*`);
const sessionCommand = /^[ \t]*(?:commit|verify|show|end|exit|quit|bye)[ \t]*$/;

const plainLine = (line: string): string =>
  withoutPrefix(line).replace(sessionCommand, '').replace(promptLine, '').trimEnd();

/**
 * Converts a shell script, or a script for `crm -f`, to the format of `crm configure show`. Every line keeps
 * its number.
 */
export function plainCrmsh(source: Source): { source: Source; leftOut?: LeftOut } {
  const { file } = source;
  const plain = linesOf(source).map(({ text }) => plainLine(text));
  const withoutPrompts = source.text.replace(/^[ \t]*crm\([^)]*\)configure#/gm, '');
  const script = scriptOf({ ...source, text: withoutPrompts });
  if (!/^#!.*\b(?:ba|da)?sh\b/.test(source.text) && !script.commands.some(givesStatements))
    return { source: { ...source, text: plain.join('\n') } };
  const withoutSecrets = withoutSecretsOfScript(withoutPrompts);
  const read = new Set<ShellCommand>();
  const lines: Line[] = [];
  for (const command of script.commands.filter(actsOnCluster)) {
    const statements = statementsOfCommand(command, plain);
    if (statements !== undefined) read.add(command);
    // A variable or an argument may have carried a secret here, under a name that did not give it away.
    for (const { text, line } of statements ?? [])
      lines.push({ text: withoutSecrets(text), at: { file, line } });
  }
  return { source: withLines(source, lines), leftOut: leftOutOf(file, script, read) };
}

/** Returns true if a command passes statements to crmsh. A bare `crm configure` only starts a session. */
function givesStatements(command: ShellCommand): boolean {
  if (!changesCluster(command)) return false;
  if (command.program !== 'crm') return command.isPiped || command.input !== undefined;
  return command.input !== undefined || crmWordsOf(command).length > 1;
}

/**
 * Returns what a command adds to the configuration; undefined if it is not for crmsh, or if lab cannot tell.
 * @param written the lines of the file, for statements that stand among the shell's commands
 */
function statementsOfCommand(command: ShellCommand, written: readonly string[]): ScriptLine[] | undefined {
  const { program, line, lastLine, input } = command;
  if (definition.test(program) || program === 'configure')
    return written.slice(line - 1, lastLine).map((text, n) => ({ text, line: line + n }));
  if (program !== 'crm') return undefined;
  const [level, ...words] = crmWordsOf(command);
  const usesShadow = argumentsOf(command).some((word) => word === '-c' || word.startsWith('--cib'));
  if (usesShadow || (level !== undefined && level.text !== 'configure')) return undefined;
  const loadsInput = /^load \w+ (?:-|\/dev\/stdin)$/.test(words.map(({ text }) => text).join(' '));
  if (words.length === 0 || loadsInput)
    return input?.lines?.map((each) => ({ ...each, text: plainLine(each.text) })) ?? (input ? undefined : []);
  if (!changesCluster(command) || words[0]?.text === 'commit') return [];
  return words[0]?.text === 'load' ? undefined : continuedLines(words);
}

/** Joins the arguments of crm to a statement, which continues on the next line wherever the command does. */
function continuedLines(words: readonly Text[]): ScriptLine[] {
  const isInOrder = words.every(({ line }, n) => line >= (words[n - 1]?.line ?? 0));
  const byLine = [...Map.groupBy(words, ({ line }) => (isInOrder ? String(line) : '')).values()];
  return byLine.map((own, n) => {
    const text = own.map((word) => (words.length > 1 ? quoted(word.text) : word.text)).join(' ');
    return { text: n < byLine.length - 1 ? `${text} \\` : text, line: own[0].line };
  });
}

/** Quotes a value with spaces, as crmsh does with its arguments. */
function quoted(word: string): string {
  const [, name = '', value = ''] = /^([\w$.-]+=)?(.*)$/s.exec(word) ?? [];
  if (/^".*"$|^'.*'$/s.test(value) || (value !== '' && !/[\s;]/.test(value))) return word;
  return value.includes('"') ? `${name}'${value}'` : `${name}"${value}"`;
}

/**
 * Returns the statements of sources that `plainCrmsh` has converted. `words` has one element: the whole
 * statement.
 */
export function crmshCommands(sources: readonly Source[]): { words: string[]; at: Place }[] {
  const statements = parseCrmsh(sources.flatMap(linesOf));
  return statements.map(({ text, at }) => ({ words: [text.replace(operation, withAgentOptionsLast)], at }));
}

const operation = /(\sop\s+\w+)((?:\s+[\w-]+=(?:"[^"]*"|\S+))+)/g;

/**
 * Moves agent options, such as depth, to the end of an `op` clause. Unlike older versions, current crmsh
 * requires this.
 */
function withAgentOptionsLast(_: string, head: string, options: string): string {
  const isForAgent = (option: string): number => Number(/^(?:depth|OCF_\w+)=/.test(option));
  const all = options.match(/[\w-]+=(?:"[^"]*"|\S+)/g) ?? [];
  return [head, ...all.toSorted((a, b) => isForAgent(a) - isForAgent(b))].join(' ');
}
