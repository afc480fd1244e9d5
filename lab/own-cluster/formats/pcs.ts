import { statementsOf, unreadable, type Line, type Place, type Source } from '../source.ts';
import { madeUpValue } from '../input/placeholders.ts';
import { scriptReader, withoutComment } from '../input/shell-variables.ts';

/** A shell script with pcs commands. lab never runs the script; it only extracts the arguments of those commands. */
export interface PcsScript {
  /** The commands that change the CIB, in the syntax of pcs 0.11. */
  commands: { words: string[]; at: Place }[];
  /** The nodes that `pcs cluster setup` names. */
  nodes: { name: string; addresses: string[]; at: Place }[];
  /** The pcs commands and Corosync options that lab does not evaluate, although they may affect the cluster. */
  skipped: Line[];
  /** For each file of `pcs -f`, the first change that the script does not push to the cluster. */
  unpushed: Map<string, Place>;
  /** Commands of other programs. */
  foreign: Line[];
  /** Variables that the script uses, but does not set. */
  placeholders: Line[];
}

const changesCib =
  /^(?:(?:resource|stonith) (?:create|update|meta|clone|promotable|master|group|defaults|op|level|delete|enable|disable)|constraint (?:order|colocation|location)|property (?:set|unset)|node attribute) \S/;
const changesNothing =
  /^(?:cluster (?:auth|cib|cib-push|start|enable|status|verify|sync|destroy|stop)|host auth|status|config|\w+ (?:show|list|config|status|cleanup|refresh|describe|restart|agents|providers|standards))\b|^\w+$/;

const unexpandedVariable = /\$(?:\{[^}]*\}|\([^)]*\)?|\w+)/g;

export function readPcsScript(source: Source): PcsScript {
  const unpushed = new Map<string, Place>();
  const script: PcsScript = { commands: [], nodes: [], skipped: [], unpushed, foreign: [], placeholders: [] };
  const { read } = scriptReader();
  for (const { text, at } of statementsOf(source, withoutComment))
    for (const statement of read(text)) {
      const [program = '', ...all] = (
        statement
          .replace(/^(?:(?:sudo|env|then|do|else|\w+=[\w.-]*)\s+)+/, '')
          .replace(/("[^"]*"|'[^']*')|\s\d?>+\s*\S*/g, '$1') // Drop redirections, unless they are quoted.
          .match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []
      ).map((word) => word.replace(/"([^"]*)"|'([^']*)'|\\(.)/g, '$1$2$3'));
      const given = all.filter(
        (word, n) => word !== '-f' && all[n - 1] !== '-f' && !/^--(?:wait|force)/.test(word),
      );
      const words = given.map((word) =>
        word.replace(unexpandedVariable, (found, offset: number) =>
          madeUpValue(found, word.slice(0, offset)),
        ),
      );
      const command = words.join(' ');
      const isForPcs = /(?:^|\/)pcs$/.test(program) && !/\bCIB_(?:file|shadow)=/.test(text);
      const [unknown] = given.join(' ').match(unexpandedVariable) ?? [];
      if (isForPcs && unknown !== undefined && !changesNothing.test(command))
        script.placeholders.push({ text: unknown, at });
      const file = all.find((_, n) => all[n - 1] === '-f');
      if (isForPcs && file && changesCib.test(command)) unpushed.set(file, unpushed.get(file) ?? at);
      if (/^cluster \S*push/.test(command)) for (const word of given) unpushed.delete(word);
      if (!isForPcs) script.foreign.push({ text: statement.trim(), at });
      else if (changesNothing.test(command)) continue;
      else if (command.startsWith('cluster setup')) readSetup(words.slice(2), at, script);
      else if (changesCib.test(command)) script.commands.push({ words: inCurrentSyntax(words), at });
      else script.skipped.push({ text: `pcs ${words.slice(0, 2).join(' ')}`, at });
    }
  return script;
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
  // --force makes pcs accept unknown agents and options, so that the audit can report them, and the nodes of fencing levels.
  const isForced = ['create', 'update', 'set'].includes(verb) || (verb === 'level' && words[2] === 'add');
  return isForced ? [...renamed, '--force'] : renamed;
}

function readSetup(all: string[], at: Place, script: PcsScript): void {
  const plain = all.filter((word) => !/^--(?:start|enable|local)$/.test(word));
  script.nodes = [];
  const name = plain.indexOf('--name');
  const words = name < 0 ? plain.slice(1) : plain.toSpliced(name, 2);
  const end = words.findIndex((word) => /^(?:--|(?:transport|totem|quorum)$)/.test(word));
  if (end >= 0) script.skipped.push({ text: words.slice(end).join(' '), at });
  for (const word of end < 0 ? words : words.slice(0, end))
    if (word.startsWith('addr=')) script.nodes.at(-1)?.addresses.push(word.slice('addr='.length));
    else script.nodes.push({ name: word.split(',')[0] ?? '', addresses: [], at });
  if (script.nodes.length === 0)
    throw unreadable(at, 'pcs cluster setup names no node', 'put its options after the nodes');
}
