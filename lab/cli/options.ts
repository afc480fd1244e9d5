import { Argument, Option, type Command, type OptionValues } from '@commander-js/extra-typings';
import { randomInt } from 'node:crypto';
import { UsageError, inQuotes } from '../util/errors.ts';
import { didYouMean } from '../util/input/did-you-mean.ts';
import type { GlobalOptions, Subcommand } from './program.ts';
import { durationSeconds } from '../util/time/duration.ts';

export const stackOption = new Option(
  '--stack <name>',
  'cluster to test: a stack, its file, or your own folder or archive (default: lab.yaml, then the running one)',
).env('LAB_STACK');

/** For commands whose first argument is the stack. */
export const stackArgument = new Argument(
  '[stack]',
  'name of the stack (see: lab list stacks; default: LAB_STACK, then lab.yaml)',
);

export const sameStackOption = new Option('--stack <name>', 'same as the argument');

/** Returns the stack from the positional argument or from --stack. @throws UsageError if they differ */
export function oneStack(argument: string | undefined, option: string | undefined): string | undefined {
  if (argument !== undefined && option !== undefined && argument !== option)
    throw new UsageError(`two stacks given: ${argument} and ${option}`, 'name one of them');
  return argument ?? option;
}

export const editionOption = new Option(
  '--edition <name>',
  'current (default), or period: the software of the original article',
).env('LAB_EDITION');

/** For commands that run a cluster. */
export const currentEditionOption = new Option('--edition <name>', 'only current can run').env('LAB_EDITION');

export const setOption = new Option(
  '--set <name=value>',
  'change a setting; repeatable (see: lab list settings)',
).argParser(collect);

/** Adds the stack as the first argument, and the options that choose its edition and settings. */
export function withStackArgument(subcommand: Subcommand, edition = currentEditionOption) {
  return subcommand
    .addArgument(stackArgument)
    .addOption(sameStackOption)
    .addOption(edition)
    .addOption(setOption);
}

export interface ApplicationOptions {
  client?: string | undefined;
  load?: string | undefined;
}

/** Converts --client and --load to the settings that they stand for. */
export function clientAndLoadSettings({ client, load }: ApplicationOptions): Record<string, string> {
  return { ...(client !== undefined && { 'client.command': client }), ...(load !== undefined && { load }) };
}

export const jobsOption = new Option(
  '--jobs <n>',
  'runs at a time (default: as many as free cores and memory allow)',
)
  .env('LAB_JOBS')
  .argParser((text) => countOf('--jobs', text, 1, 1000));

type RunOptions = Partial<
  Record<'client' | 'load' | 'repeat' | 'seed' | 'maxStall', string> & { jobs: number }
>;

/** Adds the options of the commands that run scenarios. */
export function withRunOptions<Args extends unknown[], Options extends OptionValues>(
  command: Command<Args, Options, GlobalOptions>,
  defaultSeedHelp = 'random with --repeat, else no delay',
) {
  // Not chained, to avoid nesting commander's inferred types on a generic command.
  command.option('--client <command>', 'also repeat this command on the clients');
  command.option('--load <kind>', 'also write on the clients: files or stream');
  command.option('--repeat <n>', 'run each scenario n times');
  command.addOption(jobsOption);
  command.option('--seed <n>', `seed for the timing of the faults (default: ${defaultSeedHelp})`);
  command.option('--max-stall <time>', 'longest stall that passes (default: calculated from the settings)');
  return command as Command<Args, Options & RunOptions, GlobalOptions>;
}

/** Parses the value of --max-stall, in seconds. */
export function maxStallOf(text: string | undefined): number | undefined {
  return text === undefined ? undefined : durationSeconds(text, '--max-stall');
}

export const keepFailedOption = new Option(
  '--keep-failed',
  'stop at the first run that does not pass, and leave its cluster running',
);

/** For commands that only act with --yes. */
export const previewOption = new Option('--dry-run', 'only list, as without --yes').conflicts('yes');

export const defaultOut = 'lab-results';

/**
 * A variant of --out without a default value, for commands that can also take the folder from their
 * configuration file.
 */
export const configuredOutOption = new Option(
  '--out <dir>',
  `results directory (default: ${defaultOut})`,
).env('LAB_OUT');

export const outOption = new Option('--out <dir>', 'results directory').env('LAB_OUT').default(defaultOut);

export const reportsOption = new Option(
  '--reports <dir>',
  'also write HTML, JUnit, Markdown and CSV reports to this folder, e.g. for CI',
);

export const notifyOption = new Option('--notify <url>', 'post the result to this webhook').env('LAB_NOTIFY');

/** Gathers the values of an option that may be given several times. */
export function collect(value: string, before: string[] | undefined): string[] {
  return [...(before ?? []), value];
}

/**
 * Returns `text` if it is one of `names`.
 * @param problem the start of the error message, e.g. `unknown format`
 * @throws UsageError that suggests similar names
 */
export function choiceOf<Name extends string>(names: readonly Name[], text: string, problem: string): Name {
  const name = names.find((each) => each === text);
  if (name !== undefined) return name;
  throw new UsageError(`${problem} ${inQuotes(text)}`, didYouMean(text, names));
}

const invalidSetError = (text: string): UsageError =>
  new UsageError(`--set needs name=value, not ${inQuotes(text)}`, 'e.g. --set deadtime=6');

/**
 * Parses `name=value` texts. If a name occurs twice, the last value wins.
 * @param errorFor creates the error for a malformed text
 */
export function assignments(texts: readonly string[], errorFor = invalidSetError): Record<string, string> {
  return Object.fromEntries(
    texts.map((text) => {
      const at = text.indexOf('=');
      if (at < 1) throw errorFor(text);
      return [text.slice(0, at), text.slice(at + 1)];
    }),
  );
}

/** Reads a whole number. @throws UsageError if it is out of range */
export function countOf(option: string, text: string, least: number, most = Number.MAX_SAFE_INTEGER): number {
  const count = /^\d+$/.test(text) ? Number(text) : NaN;
  if (count >= least && count <= most) return count;
  throw new UsageError(
    `${option} must be a whole number ${most === Number.MAX_SAFE_INTEGER ? `of at least ${least}` : `from ${least} to ${most}`}, not ${inQuotes(text)}`,
    `e.g. ${option} ${Math.max(least, Math.min(most, 5))}`,
  );
}

export function repeatOf(text = '1'): number {
  return countOf('--repeat', text, 1, 1000);
}

/**
 * Returns the seed for the random delay of the first fault. Without --seed, repeats get a random seed and a
 * single run gets no delay.
 */
export function seedOf(text: string | undefined, repeat: number): number | undefined {
  if (text === undefined) return repeat === 1 ? undefined : randomInt(2 ** 32);
  return countOf('--seed', text, 0);
}
