// The commands of a setup script count in their order. The files do not show in which order several scripts run.
import { basename } from 'node:path/posix';
import type { PcsCommand } from '../model/cib.ts';
import type { Line } from '../source.ts';

/** A command of pcs, or a statement of crmsh as one word. */
type Command = PcsCommand;

export interface Ordered {
  commands: Command[];
  /** The commands whose effect depends on an order that lab does not know. */
  unchecked: Line[];
}

const textOf = ({ words }: Command): string => words.join(' ').trim().replaceAll(/\s+/g, ' ');

/** pcs names a clone after its resource. */
const stemOf = (id: string): string => id.replace(/-(?:clone|master)$/, '');

const idsIn = (text: string): string[] => text.split(/[^\w.-]+/).map(stemOf);

/** Returns what a command deletes, or stops in order to delete it. */
function removedBy(command: Command): string[] {
  const [, ids = ''] =
    /^(?:(?:resource|stonith) (?:delete|remove|disable)|delete) (.*)/.exec(textOf(command)) ?? [];
  return idsIn(ids).filter((id) => /^\w/.test(id));
}

const definition =
  /(?:^(?:(?:resource|stonith) (?:create|group add)|primitive|group|clone|ms|master|location|coll?ocation|order)| --group) ([\w.-]+)/g;

const definedBy = (command: Command): string[] =>
  [...textOf(command).matchAll(definition)].map(([, id = '']) => stemOf(id));

const namedBy = (command: Command): string[] => (removedBy(command).length > 0 ? [] : idsIn(textOf(command)));

/** Returns the commands in the order in which the tools get them. */
export function inTheirOrder(given: readonly Command[]): Ordered {
  const scripts = [...Map.groupBy(given, ({ at }) => at.file).values()];
  const removals = removalsAcrossScripts(scripts);
  const commands = afterWhatTheyNeed(scripts.map(withoutCleanUp))
    .flat()
    .filter((each) => !removals.includes(each));
  const text =
    'This command removes what another script creates. lab cannot tell which runs first, and leaves it out';
  return { commands, unchecked: removals.map(({ at }) => ({ text, at })) };
}

/** Leaves out the commands that only remove what an earlier run has left, before the script creates it again. */
function withoutCleanUp(script: readonly Command[]): Command[] {
  const defined = new Set(script.flatMap(definedBy));
  const named = new Set<string>();
  return script.filter((command) => {
    const removed = removedBy(command);
    for (const id of namedBy(command)) named.add(id);
    return removed.length === 0 || removed.some((id) => named.has(id) || !defined.has(id));
  });
}

/** Scripts with numbers, such as 10-fencing.sh, run in the order of those. */
function removalsAcrossScripts(scripts: readonly Command[][]): Command[] {
  const all = scripts.flat();
  if (scripts.length === 1 || all.every(({ at }) => /^\d/.test(basename(at.file)))) return [];
  const defined = new Set(all.flatMap(definedBy));
  return scripts.flatMap((script) => {
    const own = new Set(script.flatMap(definedBy));
    return script.filter((each) => removedBy(each).some((id) => defined.has(id) && !own.has(id)));
  });
}

/** Moves a script behind those that create what it names. Otherwise the order stays. */
function afterWhatTheyNeed(scripts: readonly Command[][]): Command[][] {
  const waiting = scripts.map((commands) => ({
    commands,
    defined: new Set(commands.flatMap(definedBy)),
    named: new Set(commands.flatMap(namedBy)),
  }));
  const ordered: Command[][] = [];
  while (waiting.length > 0) {
    const ready = waiting.findIndex(({ named, defined }) => {
      const needed = named.difference(defined);
      return waiting.every((other) => needed.isDisjointFrom(other.defined));
    });
    ordered.push(...waiting.splice(Math.max(0, ready), 1).map(({ commands }) => commands));
  }
  return ordered;
}

/**
 * Returns the statements of a script for crmsh that name a resource before the script defines it. lab loads
 * definitions together, which the script may not.
 */
export function earlyReferences(script: readonly Command[]): Line[] {
  const resourcesOf = (command: Command): string[] =>
    /^(?:primitive|group|clone|ms|master) /.test(textOf(command)) ? definedBy(command) : [];
  const undefinedYet = new Set(script.flatMap(resourcesOf));
  return script.flatMap((command) => {
    for (const id of resourcesOf(command)) undefinedYet.delete(id);
    const [, members = ''] =
      /^(?:group|clone|ms|master|location|coll?ocation|order) \S+ (.*)/.exec(textOf(command)) ?? [];
    const early = members
      .split(' ')
      .map((word) => word.replace(/:.*/, ''))
      .find((id) => undefinedYet.has(id));
    if (early === undefined) return [];
    return {
      text: `crmsh may refuse this command, because the script defines ${early} only later`,
      at: command.at,
    };
  });
}
