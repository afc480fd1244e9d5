import { madeUpValue } from '../../placeholders.ts';
import { changesCluster, pcsArgumentsOf } from '../../shell/cluster-commands.ts';
import { argumentsOf, textsOf, type ShellCommand } from '../../model/shell-command.ts';
import { actsOnCluster, leftOutOf, scriptOf, type LeftOut } from '../../shell/left-out.ts';
import type { Line, Place, Source } from '../../source.ts';
import { withoutSecretsOfScript } from '../../shell/expansions.ts';
import { isSecretName, secretStandIn, withoutSecrets } from '../../../util/text/secrets.ts';
import { quorumCommand, unreadOptionsOf } from './corosync.ts';
import type { PcsCommand } from '../../model/cib.ts';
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
  /^(?:(?:resource|stonith) (?:create|update|meta|clone|promotable|master|group|defaults|op|level|delete|enable|disable|manage|unmanage)|constraint (?:order|colocation|location)|property (?:set|unset)|node attribute) \S/;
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
  const isApplied =
    command.program === 'pcs' &&
    actsOnCluster(command) &&
    quorumCommand.test(pcsArgumentsOf(command).join(' '));
  return !isApplied && changesCluster(command);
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
  if (command.startsWith('cluster setup')) {
    script.setup = readSetup(words.slice(2), at);
    script.skipped.push(...unreadOptionsOf(script.setup));
  } else if (quorumCommand.test(command)) script.quorumCommands.push({ words, at });
  else if (changesCib.test(command)) {
    const cibFile = argumentsOf(shellCommand).find((_, n, all) => all[n - 1] === '-f');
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
