// Edits a shell script with commands of pcs. What has no place in a command of the script becomes a new command.
import {
  CannotEdit,
  type AttributeEdit,
  type CibEdit,
  type CorosyncEdit,
  type DefaultEdit,
  type OperationEdit,
} from '../edit.ts';
import { currentRole } from '../../model/cib.ts';
import { insert, linesAtEnd, linesBelow, lineStart, type Splice } from '../splice.ts';
import {
  clausesOf,
  isPair,
  newValue,
  pairsNamed,
  pairsText,
  pairText,
  textBefore,
  valueIn,
  wordsAfter,
} from '../words.ts';
import type { Token } from '../../source.ts';
import { callsOf, type WrittenCommand } from '../../shell/written-commands.ts';
import { pcsWordsOf } from '../../shell/cluster-commands.ts';

/**
 * Returns the arguments of each call of pcs that makes an edit.
 * @param isOld true for a pcs before 0.10.7, which has no `defaults update`
 */
export function pcsCalls(edit: CibEdit, isOld: boolean): string[] {
  const call = pcsArguments(edit, isOld);
  if (edit.kind !== 'resource' || edit.position === undefined) return [call];
  // No option of `resource create` names a group in every version: `group` came with 0.11, and `--group` goes
  // after 0.12. The resource must not start before it is in its group, perhaps on another server.
  const { id } = edit.resource;
  const join = pcsArguments({ kind: 'move', id, position: edit.position }, isOld);
  return [`${call} --disabled`, join, `resource enable ${id}`];
}

function pcsArguments(edit: CibEdit, isOld: boolean): string {
  const update = isOld ? '' : 'update ';
  switch (edit.kind) {
    case 'property':
      return `property set ${pairText(edit.name, edit.value)}`;
    case 'rsc_defaults':
      return `resource defaults ${update}${pairText(edit.name, edit.value)}`;
    case 'op_defaults':
      return `resource op defaults ${update}${pairText(edit.name, edit.value)}`;
    case 'param':
      return `${edit.isFenceDevice ? 'stonith' : 'resource'} update ${edit.id} ${pairText(edit.name, edit.value)}`;
    case 'meta':
      return `${edit.isFenceDevice ? `stonith update ${edit.id} meta` : `resource meta ${edit.id}`} ${pairText(edit.name, edit.value)}`;
    case 'operation':
      // pcs replaces the whole operation, so all its options are repeated.
      return `${edit.isFenceDevice ? 'stonith' : 'resource'} update ${edit.id} op ${edit.action} ${pairsText(edit.options)}`;
    case 'resource': {
      const { id, agent, params, operations } = edit.resource;
      const ops = operations.map(({ name, ...options }) => `op ${name} ${pairsText(options)}`);
      return `resource create ${id} ${agent} ${pairsText(params)} ${ops.join(' ')} --no-default-ops`;
    }
    case 'move':
      return `resource group add ${edit.position.group} ${edit.id} --${edit.position.side} ${edit.position.member}`;
    case 'order':
      return `constraint order ${edit.leader} then ${edit.follower}`;
    case 'colocation':
      return `constraint colocation add ${edit.follower} with ${edit.leader}`;
  }
}

/** Returns true if a script sets defaults in the syntax of an old pcs. */
export const hasOldSyntax = (text: string): boolean =>
  /\bdefaults +[\w-]+=|\bresource master\b|--master\b/.test(text);

interface PcsCall {
  command: WrittenCommand;
  /** Its arguments, without options such as `-f file`. */
  words: Token[];
}

const callsIn = (text: string): PcsCall[] =>
  callsOf('pcs', text).map((command) => ({ command, words: pcsWordsOf(command) }));

const startsWith = ({ words }: PcsCall, pattern: RegExp): boolean =>
  pattern.test(words.map(({ text }) => `${text} `).join(''));

/** Returns the splices that make an edit in one of the script's commands; undefined if none has a place for it. */
export function editPcsCommand(text: string, edit: CibEdit): Splice[] | undefined {
  switch (edit.kind) {
    case 'property':
    case 'rsc_defaults':
    case 'op_defaults':
      return replaceDefault(text, edit);
    case 'param':
    case 'meta':
      return setAttribute(text, edit);
    case 'operation':
      return setOperation(text, edit);
    default:
      return undefined;
  }
}

const defaultCommands = {
  property: /^property set /,
  rsc_defaults: /^resource defaults (?!set )/,
  op_defaults: /^resource op defaults (?!set )/,
};

function replaced(
  text: string,
  written: readonly Token[],
  name: string,
  value: string,
): Splice[] | undefined {
  return written.length === 0 ? undefined : written.map((each) => newValue(text, each, name, value));
}

function replaceDefault(text: string, { kind, name, value }: DefaultEdit): Splice[] | undefined {
  const calls = callsIn(text).filter((each) => startsWith(each, defaultCommands[kind]));
  const written = calls.flatMap(({ words }) => pairsNamed(words, name));
  return replaced(text, written, name, value);
}

/** Returns the clauses of the commands that create or change a resource, without those for its clone. */
function clausesAbout(text: string, id: string) {
  return callsIn(text)
    .filter(
      (each) =>
        startsWith(each, /^(?:resource|stonith) (?:create|update|meta) /) && each.words[2]?.text === id,
    )
    .flatMap(({ words }) => {
      const verb = words[1]?.text;
      const end = words.findIndex(
        (each, n) => n > 2 && /^(?:--)?(?:clone|promotable|master)$/.test(each.text),
      );
      return clausesOf(end < 0 ? words : words.slice(0, end), ['op', 'meta']).map((clause) => ({
        verb,
        kind: clause.keyword?.text ?? (verb === 'meta' ? 'meta' : 'param'),
        words: clause.words,
      }));
    });
}

function setAttribute(text: string, { kind, id, name, value }: AttributeEdit): Splice[] | undefined {
  const clauses = clausesAbout(text, id).filter((each) => each.kind === kind);
  const written = clauses.flatMap(({ words }) => pairsNamed(words, name));
  if (written.length > 0) return replaced(text, written, name, value);
  const words = clauses.find(({ verb }) => verb === 'create')?.words ?? [];
  const agent = kind === 'param' ? words[3] : undefined;
  const last = words.findLast(isPair) ?? agent;
  return last && [wordsAfter(text, last, pairText(name, value))];
}

function setOperation(text: string, { id, action, role, name, value }: OperationEdit): Splice[] | undefined {
  const operations: Token[][] = [];
  // One `op` may be followed by several operations.
  for (const word of clausesAbout(text, id).flatMap((each) => (each.kind === 'op' ? each.words : [])))
    if (isPair(word)) operations.at(-1)?.push(word);
    else operations.push([word]);
  const words = operations.findLast(
    (each) => each[0]?.text === action && currentRole(valueIn(each, 'role')) === currentRole(role),
  );
  const last = words?.at(-1);
  if (words === undefined || last === undefined) return undefined;
  return (
    replaced(text, pairsNamed(words, name), name, value) ?? [insert(last.to, ` ${pairText(name, value)}`)]
  );
}

/** Adds commands after the last one that configures the cluster. */
export function addPcsCommands(text: string, calls: readonly string[]): Splice[] {
  const configures =
    /^(?:(?:resource|stonith|constraint|property) (?!show|status|config|cleanup)\S|cluster \S*push)/;
  const last = callsIn(text).findLast((each) => startsWith(each, configures))?.command;
  const prefix = last === undefined ? '' : textBefore(text, last.words[0]);
  // A later loop or condition may have commands that lab cannot see here, such as `$PCS`.
  if (
    last?.isTopLevel !== true ||
    /^\s|[;&|]/.test(prefix) ||
    /^[ \t]*(?:done|fi|\})/m.test(text.slice(last.to))
  ) {
    const exit = /^exit\b.*\s*$(?![^])/m.exec(text);
    const lines = calls.map((each) => `pcs ${each}`);
    return [exit ? insert(lineStart(text, exit.index), `${lines.join('\n')}\n`) : linesAtEnd(text, lines)];
  }
  const program = last.words
    .filter((word, n, all) => n === 0 || word.text === '-f' || all[n - 1]?.text === '-f')
    .map(({ from, to }) => text.slice(from, to));
  const lines = calls.map((each) => `${prefix}${program.join(' ')} ${each}`);
  return [linesBelow(text, last.to, lines)];
}

/** Sets an option of Corosync in `pcs cluster setup`; undefined if the script lacks that command. */
export function editPcsSetup(text: string, { section, name, value }: CorosyncEdit): Splice[] | undefined {
  const calls = callsIn(text);
  const setup = calls.findLast((each) => startsWith(each, /^cluster setup /));
  if (setup === undefined) return undefined;
  const later = calls.filter((each) => section !== 'totem' && startsWith(each, /^quorum (?:update|device) /));
  const written = [setup, ...later].flatMap(({ words }) => pairsNamed(words, name));
  if (written.length > 0) return replaced(text, written, name, value);
  const isOld = setup.words.some((each) => each.text === '--name');
  // pcs decides about two_node itself.
  if (isOld || !['totem', 'quorum'].includes(section) || name === 'two_node')
    throw new CannotEdit(`Your 'pcs cluster setup' has no place for ${name}.`);
  const keyword = setup.words.find((each) => each.text === section);
  const last = keyword ?? setup.words.findLast((each) => !each.text.startsWith('--'));
  return last && [insert(last.to, `${keyword ? '' : ` ${section}`} ${pairText(name, value)}`)];
}
