// Finds the steps of an operator that a script takes back, e.g. when it ends with a test of the failover.
import { crmWordsOf, pcsArgumentsOf } from './cluster-commands.ts';
import { textsOf, type ShellCommand } from '../model/shell-command.ts';

/** The commands that put a node or a resource into a state, and those that end that state. */
const states = [
  {
    begins: /^(?:pcs (?:node|cluster)|crm node) standby$/,
    ends: /^(?:pcs (?:node|cluster) unstandby|crm node online)$/,
  },
  { begins: /^(?:pcs|crm) node maintenance$/, ends: /^(?:pcs node unmaintenance|crm node ready)$/ },
  {
    begins: /^(?:pcs|crm) resource (?:move|move-with-constraint|migrate|ban)$/,
    ends: /^(?:pcs|crm) resource (?:clear|unmove|unmigrate|unban)$/,
  },
  // The configuration itself often sets these two, so a command that ends them is a change.
  { begins: /^crm resource stop$/, ends: /^crm resource start$/, isOftenConfigured: true },
  { begins: /^crm resource unmanage$/, ends: /^crm resource manage$/, isOftenConfigured: true },
];

interface Step {
  command: ShellCommand;
  /** The program and its first two words, e.g. `pcs node standby`. */
  verb: string;
  /** The other words. Without any, a command for nodes means the local one. */
  operands: string[];
}

function stepOf(command: ShellCommand): Step | [] {
  const { program, runs } = command;
  if ((program !== 'pcs' && program !== 'crm') || runs === 'never') return [];
  const words = program === 'pcs' ? pcsArgumentsOf(command) : textsOf(crmWordsOf(command));
  return { command, verb: [program, ...words.slice(0, 2)].join(' '), operands: words.slice(2) };
}

function takesBack(end: Step, begin: Step): boolean {
  if (end.command.runs !== 'always') return false;
  if (end.operands.includes('--all')) return true;
  const isRemote = end.command.isRemote || begin.command.isRemote;
  if (begin.operands.length === 0) return end.operands.length === 0 && !isRemote;
  // With a node or an option, `clear` removes only some of the constraints of a resource.
  if (begin.verb.includes(' resource ') && end.operands.length === 1)
    return end.operands[0] === begin.operands[0];
  if (begin.verb.includes(' resource ')) return end.operands.join(' ') === begin.operands.join(' ');
  // crmsh takes a lifetime after the node.
  const nodes = begin.operands.filter((word) => word !== 'reboot' && word !== 'forever');
  return nodes.every((node) => end.operands.includes(node));
}

/** Leaves out the commands that a later one surely takes back, and those that only take something back. */
export function withoutUndone(commands: readonly ShellCommand[]): ShellCommand[] {
  const steps = commands.flatMap(stepOf);
  const harmless = new Set<ShellCommand>();
  for (const { begins, ends, isOftenConfigured = false } of states) {
    let open: Step[] = [];
    for (const step of steps) {
      if (begins.test(step.verb)) open.push(step);
      if (!ends.test(step.verb)) continue;
      const undone = new Set(open.filter((begin) => takesBack(step, begin)));
      open = open.filter((begin) => !undone.has(begin));
      for (const { command } of undone) harmless.add(command);
      if (undone.size > 0 || !isOftenConfigured) harmless.add(step.command);
    }
  }
  return commands.filter((command) => !harmless.has(command));
}
