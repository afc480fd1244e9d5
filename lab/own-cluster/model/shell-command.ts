import type { Place } from '../source.ts';

/**
 * Whether a script runs a command. It is `maybe` if that depends on something that the script does not show.
 */
export type Runs = 'always' | 'maybe' | 'never';

/**
 * A word or a line of text after expansion. What cannot be expanded, such as `$1`, stays as it is written.
 */
export interface Text {
  text: string;
  /** Its line in the script. */
  line: number;
  /** False if a part could not be expanded. */
  isKnown: boolean;
}

export type NumberedLine = Pick<Text, 'text' | 'line'>;

/** What a command reads from its standard input. */
export interface Input {
  /** Undefined if the script does not show the text, e.g. because it comes from a file. */
  lines: Text[] | undefined;
  isHereDocument: boolean;
}

export interface OutputFile {
  path: string;
  appends: boolean;
}

/** A simple command of a script. A command in a loop or a function occurs once for each pass or call. */
export interface ShellCommand {
  /** The name of the program, without its folder. Wrappers such as sudo are left out. */
  program: string;
  /** The program as it is written, and its arguments. */
  words: Text[];
  line: number;
  lastLine: number;
  runs: Runs;
  input: Input | undefined;
  /** The files to which its output is redirected. */
  outputs: OutputFile[];
  /** True if another command reads its output. */
  isPiped: boolean;
  /** The names of the variables that are set for this command only. */
  environment: string[];
  /** True if ssh runs it on another host. */
  isRemote: boolean;
  /** The function that it is in, if the script never calls that function. */
  uncalledFunction: string | undefined;
}

export const textsOf = (words: readonly Text[]): string[] => words.map(({ text }) => text);

export const argumentsOf = ({ words }: Pick<ShellCommand, 'words'>): string[] => textsOf(words.slice(1));

/** Returns whether a command runs if it depends on all of these conditions. */
export function leastOf(...conditions: Runs[]): Runs {
  if (conditions.includes('never')) return 'never';
  return conditions.includes('maybe') ? 'maybe' : 'always';
}

export type PlacedCommand = ShellCommand & { at: Place };
