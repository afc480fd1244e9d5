import { madeUpValue } from '../../placeholders.ts';
import { changesCluster, pcsArgumentsOf } from '../../shell/cluster-commands.ts';
import { argumentsOf, textsOf, type ShellCommand } from '../../model/shell-command.ts';
import { actsOnCluster, leftOutOf, scriptOf, type LeftOut } from '../../shell/left-out.ts';
import { firstLineOf, type Line, type Option, type Place, type Source } from '../../source.ts';
import { withoutSecretsOfScript } from '../../shell/expansions.ts';
import { isSecretName, secretStandIn, withoutSecrets } from '../../../util/text/secrets.ts';
import { quorumCommand, unreadOptionsOf } from './corosync.ts';
import type { PcsCommand } from '../../model/cib.ts';
import { readSbdCommand } from './sbd.ts';
import { readSetup, type PcsSetup } from './setup.ts';
import { memoised } from '../../../util/memoised.ts';

/**
 * A shell script with pcs commands. lab never runs the script; it only extracts the arguments of those
 * commands.
 */
export interface PcsScript {
  /** The commands that change the CIB, in the syntax of pcs 0.11. */
  commands: PcsCommand[];
  /** The lines of the pcs commands that run, with their variables expanded. */
  lines: Line[];
  setup: PcsSetup | undefined;
  /** The commands that change the quorum options or the quorum device. */
  quorumCommands: PcsCommand[];
  /** What the commands set for SBD. */
  sbd: Option[];
  /** The changes that a later push of an older copy of the CIB takes back. */
  overwritten: Line[];
  /** True if any other command may change the nodes, links or votes. */
  mayChangeCorosync: boolean;
  /**
   * The pcs commands and Corosync options that lab does not evaluate, although they may affect the cluster.
   */
  skipped: Line[];
  /** For each file of `pcs -f`, the first change that the script does not push to the cluster. */
  unpushed: Map<string, Place>;
  leftOut: LeftOut;
  /** Variables that the script uses, but does not set. */
  placeholders: Line[];
}

const changesCib =
  /^(?:(?:resource|stonith) (?:create|update|meta|clone|promotable|master|group|defaults|op|level|delete|remove|enable|disable|manage|unmanage)|constraint (?:order|colocation|location)|property (?:set|unset)|node attribute) \S/;
const changesCorosync = /\b(?:quorum (?:device|update)|cluster (?:node|link|config)|stonith sbd)\b/;

const unexpandedVariable = /\$(?:\{[^}]*\}|\([^)]*\)?|\w+|[@*])|`[^`]*`/g;

export const readPcsScript = memoised((source: Source): PcsScript => {
  const { file } = source;
  const whole = scriptOf(source);
  const running = whole.commands.filter((each) => each.program === 'pcs' && actsOnCluster(each));
  const mask = withoutSecretsOfScript(source.text);
  const masked = running.map((each) => withoutSecretWords(each, mask));
  const script: PcsScript = {
    commands: [],
    lines: masked.flatMap((each) => expandedLines(each, file)),
    setup: undefined,
    quorumCommands: [],
    sbd: [],
    overwritten: overwrittenAmong(running, file),
    mayChangeCorosync: whole.commands.some(changesCorosyncUnseen),
    skipped: [],
    unpushed: new Map(),
    leftOut: leftOutOf(file, whole, new Set(running)),
    placeholders: [],
  };
  for (const command of masked.filter(changesCluster))
    addCommand(command, { file, line: command.line }, script);
  return script;
});

/** Returns true for a command that may change corosync.conf, and that lab cannot apply. */
function changesCorosyncUnseen(command: ShellCommand): boolean {
  if (command.runs === 'never' || !changesCorosync.test(textsOf(command.words).join(' '))) return false;
  const given = pcsArgumentsOf(command);
  const isRead =
    quorumCommand.test(given.join(' ')) || readSbdCommand(given, firstLineOf())?.isComplete === true;
  const isApplied = command.program === 'pcs' && actsOnCluster(command) && isRead;
  return !isApplied && changesCluster(command);
}

const cibFileOf = (command: ShellCommand): string | undefined =>
  argumentsOf(command).find((_, n, all) => all[n - 1] === '-f');

/** Finds changes of the cluster between `pcs cluster cib file` and the push of that whole file. */
function overwrittenAmong(commands: readonly ShellCommand[], file: string): Line[] {
  const changesSinceCopy = new Map<string, ShellCommand[]>();
  const overwritten: Line[] = [];
  for (const command of commands) {
    const given = pcsArgumentsOf(command);
    const text = given.join(' ');
    const copy = given.slice(2).find((word) => !/^--|=/.test(word)) ?? command.outputs[0]?.path ?? '';
    if (/^cluster cib(?: |$)/.test(text)) changesSinceCopy.set(copy, []);
    else if (changesCib.test(text) && cibFileOf(command) === undefined)
      for (const changes of changesSinceCopy.values()) changes.push(command);
    else if (/^cluster cib-push (?!.*diff-against=)/.test(text))
      for (const { line } of changesSinceCopy.get(copy)?.splice(0) ?? [])
        overwritten.push({
          text: `Line ${command.line} pushes an older copy of the CIB, which may take this change back`,
          at: { file, line },
        });
  }
  return overwritten;
}

/** A variable or an argument may have carried a secret here, under a name that did not give it away. */
function withoutSecretWords(command: ShellCommand, mask: (text: string) => string): ShellCommand {
  const publicText = (text: string): string => {
    const masked = mask(text);
    const [name = ''] = text.split('=', 1);
    // The shell has removed the quotes, so the secret is the whole rest of the word.
    return masked !== text && isSecretName(name) ? `${name}=${secretStandIn}` : masked;
  };
  return { ...command, words: command.words.map((word) => ({ ...word, text: publicText(word.text) })) };
}

function expandedLines({ words }: ShellCommand, file: string): Line[] {
  const byLine = Map.groupBy(words, ({ line }) => String(line));
  return [...byLine.values()].map((own) => ({
    text: textsOf(own).join(' '),
    at: { file, line: own[0].line },
  }));
}

function addCommand(shellCommand: ShellCommand, at: Place, script: PcsScript): void {
  const { unpushed } = script;
  const given = pcsArgumentsOf(shellCommand);
  if (/^cluster \S*push/.test(given.join(' '))) {
    for (const word of given) unpushed.delete(word);
    return;
  }
  const [unknown] = given.join(' ').match(unexpandedVariable) ?? [];
  if (unknown !== undefined) script.placeholders.push({ text: unknown, at });
  const words = given.map((word) => withoutSecrets(withMadeUpValues(word)));
  const command = words.join(' ');
  const sbd = readSbdCommand(words, at);
  script.sbd.push(...(sbd?.options ?? []));
  if (sbd?.isComplete === true) return;
  if (command.startsWith('cluster setup')) {
    script.setup = readSetup(words.slice(2), at);
    script.skipped.push(...unreadOptionsOf(script.setup));
  } else if (quorumCommand.test(command)) script.quorumCommands.push({ words, at });
  else if (changesCib.test(command)) {
    const cibFile = cibFileOf(shellCommand);
    if (cibFile !== undefined && !unpushed.has(cibFile)) unpushed.set(cibFile, at);
    script.commands.push({ words: inCurrentSyntax(words), at });
  } else script.skipped.push({ text: `pcs ${words.slice(0, 2).join(' ')}`, at });
}

function withMadeUpValues(word: string): string {
  return word.replace(unexpandedVariable, (found, offset: number) =>
    madeUpValue(found, word.slice(0, offset)),
  );
}

function inCurrentSyntax(words: string[]): string[] {
  const [noun = '', verb = '', clone = '', resource = '', ...rest] = words;
  if (verb === 'master')
    return /^[\w.-]+$/.test(resource)
      ? [noun, 'promotable', resource, clone, ...rest]
      : [noun, 'promotable', clone, `${clone}-master`, ...words.slice(3)];
  // pcs 0.9 did not require the keyword 'with'.
  if (verb === 'colocation' && clone === 'add' && !words.includes('with'))
    return [noun, verb, clone, resource, 'with', ...rest];
  const renamed = words.flatMap((word) => {
    // Drop options without a value (`name=`), which current pcs refuses.
    if (verb === 'create' && /^\w+=$/.test(word)) return [];
    if (word === '--master') return ['promotable', `${clone}-master`];
    return word === '--clone' ? 'clone' : word;
  });
  // --force makes pcs accept unknown agents and options, so that the audit can report them, and the nodes of
  // fencing levels.
  const isForced = ['create', 'update', 'set'].includes(verb) || (verb === 'level' && words[2] === 'add');
  return isForced ? [...renamed, '--force'] : renamed;
}
