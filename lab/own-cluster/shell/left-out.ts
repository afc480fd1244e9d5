import { distinctBy } from '../../util/distinct-by.ts';
import { listed } from '../../util/text/counted.ts';
import type { Line, Source } from '../source.ts';
import { changesCluster } from './cluster-commands.ts';
import type { ShellCommand } from '../model/shell-command.ts';
import { readScript, type Script } from './read-script.ts';
import { withoutUndone } from './undone.ts';

/** The parts of a setup script that do not count for the configuration. */
export interface LeftOut {
  /** What may change the cluster, and so makes the audit incomplete. */
  unchecked: Line[];
  /** What does not change it. */
  skipped: Line[];
}

/** Returns the commands of a setup script, without those that it takes back. */
export function scriptOf({ text, mayNotRun }: Pick<Source, 'text' | 'mayNotRun'>): Script {
  const { commands, gaps } = readScript(text, mayNotRun === true ? 'maybe' : 'always');
  return { commands: withoutUndone(commands), gaps };
}

/** Returns true if a command surely runs here, and works on the cluster's own CIB. */
export function actsOnCluster({ runs, isRemote, environment }: ShellCommand): boolean {
  return runs === 'always' && !isRemote && !environment.some((name) => /^CIB_(?:file|shadow)$/.test(name));
}

/** Returns the changes to the cluster that a script may or may not make. */
export function uncertainChanges(file: string, commands: readonly ShellCommand[]): Line[] {
  const uncertain = commands.filter((each) => each.runs === 'maybe' && changesCluster(each));
  return reportedOnce(file, uncertain, {
    one: 'This command changes the cluster, but may or may not run, so lab leaves it out',
    several: (lines) =>
      `The commands in lines ${lines} change the cluster, but may or may not run, so lab leaves them out`,
  });
}

function ignoredChanges(file: string, commands: readonly ShellCommand[]): Line[] {
  return reportedOnce(file, commands.filter(changesCluster), {
    one: 'This command can change the cluster, but lab ignores it',
    several: (lines) => `The commands in lines ${lines} can change the cluster, but lab ignores them`,
  });
}

const maxLinesInMessage = 12;

/** Returns one message for all of these commands, at the first of them. */
function reportedOnce(
  file: string,
  commands: readonly ShellCommand[],
  wording: { one: string; several: (lines: string) => string },
): Line[] {
  const lines = [...new Set(commands.map(({ line }) => line))].sort((a, b) => a - b);
  const [line] = lines;
  if (line === undefined) return [];
  const text =
    lines.length === 1 ? wording.one : wording.several(listed(lines.map(String), maxLinesInMessage));
  return [{ text, at: { file, line } }];
}

/** @param read the commands that the caller has read as configuration */
export function leftOutOf(
  file: string,
  { commands, gaps }: Script,
  read: ReadonlySet<ShellCommand>,
): LeftOut {
  const lineOf = ({ line }: { line: number }, text: string): Line => ({ text, at: { file, line } });
  const others = commands.filter((each) => !read.has(each) && each.words.length > 0);
  const running = others.filter(({ runs }) => runs === 'always');
  const neverRun = others.filter((each) => each.runs === 'never' && changesCluster(each));
  // A branch that one call of a function skips may be taken by another call.
  const reachedLines = new Set(commands.flatMap(({ runs, line }) => (runs === 'never' ? [] : line)));
  const firstOfFunctions = new Set(distinctBy(neverRun, ({ uncalledFunction = '' }) => uncalledFunction));
  const isWorthNoting = (command: ShellCommand): boolean =>
    command.uncalledFunction === undefined ? !reachedLines.has(command.line) : firstOfFunctions.has(command);
  return {
    unchecked: [
      ...gaps.map((gap) => lineOf(gap, gap.text)),
      ...uncertainChanges(file, others),
      ...ignoredChanges(file, running),
    ],
    skipped: [
      ...running
        .slice(0, 1)
        .map((each) => lineOf(each, "Only the pcs and 'crm configure' commands in this script are read")),
      ...neverRun.filter(isWorthNoting).map((each) => lineOf(each, whyNeverRun(each))),
    ],
  };
}

function whyNeverRun({ uncalledFunction }: ShellCommand): string {
  if (uncalledFunction === undefined) return 'The script never reaches this command, so lab leaves it out';
  return `This script never calls the function ${uncalledFunction}, so lab leaves out its commands`;
}
