import { statementsOf, unreadable, type Line, type Place, type Source } from '../source.ts';
import { expandInCommand } from './shell-variables.ts';

/** A shell script with commands of pcs. It is never run; only the arguments of pcs are taken from it. */
export interface PcsScript {
  /** Those that change the CIB, as pcs 0.11 spells them. */
  commands: { words: string[]; line: number }[];
  /** From `pcs cluster setup`. */
  nodes: { name: string; addresses: string[]; at: Place }[];
  /** Other commands of pcs, and options of Corosync. */
  skipped: Line[];
  /** Commands of other programs. */
  foreign: Place[];
  /** Variables that the script does not set. */
  placeholders: Line[];
}

const changesCib =
  /^(?:(?:resource|stonith) (?:create|update|meta|clone|promotable|master|group|defaults|op|level|delete|enable|disable)|constraint (?:order|colocation|location)|property (?:set|unset)|node attribute) \S/;
const changesNothing =
  /^(?:cluster (?:auth|cib|cib-push|start|enable|status|verify)|host auth|status|config|\w+ (?:show|list|config|status|cleanup|describe))\b|^\w+$/;

export function readPcsScript(source: Source): PcsScript {
  const script: PcsScript = { commands: [], nodes: [], skipped: [], foreign: [], placeholders: [] };
  const variables = new Map<string, string>();
  const clean = (line: string): string =>
    line.replace(/"[^"]*"|'[^']*'|(?<!\S)#.*/g, (each) => (each.startsWith('#') ? '' : each));
  for (const { text, at } of statementsOf(source, clean))
    for (const statement of text.match(/(?:"[^"]*"|'[^']*'|[^;&|])+/g) ?? []) {
      const expanded = expandInCommand(statement, variables);
      const [program = '', ...all] = (
        expanded.replace(/^\s*(?:sudo|export)\s|\s\d?>\s*\S*\s*$/g, '').match(/(?:"[^"]*"|'[^']*'|\S)+/g) ??
        []
      ).map((word) => word.replace(/"([^"]*)"|'([^']*)'|\\(.)/g, '$1$2$3'));
      const [, name, value = ''] = /^(\w+)=([^$`]*)$/.exec(program) ?? [];
      const words = all.filter(
        (word, n) => word !== '-f' && all[n - 1] !== '-f' && !/^--(?:wait|force)/.test(word),
      );
      const command = words.join(' ');
      const unknown = /\$[\w{(]\S*/.exec(command)?.[0];
      if (name !== undefined) variables.set(name, value);
      else if (program !== 'pcs') script.foreign.push(at);
      else if (changesNothing.test(command)) continue;
      else if (unknown !== undefined) script.placeholders.push({ text: unknown, at });
      else if (command.startsWith('cluster setup')) readSetup(words.slice(2), at, script);
      else if (changesCib.test(command)) script.commands.push({ words: forToday(words), line: at.line });
      else script.skipped.push({ text: `pcs ${words.slice(0, 2).join(' ')}`, at });
    }
  return script;
}

/** Says what is not read: each command of pcs, and all other programs at once. */
export function notReadOf({ skipped, foreign }: PcsScript): Line[] {
  return [
    ...foreign
      .slice(0, 1)
      .map((at) => ({ text: 'The part of this script that is not for pcs is not read', at })),
    ...skipped.map(({ text, at }) => ({ text: `'${text}' is neither run nor read`, at })),
  ];
}

function forToday(words: string[]): string[] {
  const [noun = '', verb = '', clone = '', resource = '', ...rest] = words;
  if (verb === 'master') return [noun, 'promotable', resource, clone, ...rest];
  const renamed = words.flatMap((word) =>
    word === '--master' ? ['promotable', `${clone}-master`] : word === '--clone' ? ['clone'] : [word],
  );
  // Unknown agents and options are for the audit to report.
  return ['create', 'update', 'set'].includes(verb) ? [...renamed, '--force'] : renamed;
}

function readSetup(all: string[], at: Place, script: PcsScript): void {
  const plain = all.filter((word) => !/^--(?:start|enable|local)$/.test(word));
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
