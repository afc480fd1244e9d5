import { basename } from 'node:path/posix';
import { argumentsOf, type ShellCommand, type Text } from '../model/shell-command.ts';
import { runsIn, type State } from './state.ts';
import { newVariables } from './variables.ts';

/** The programs that run the command in their arguments, each with its options that take a value. */
const wrappers = new Map([
  ['sudo', /^-[ugpCDhRT]$/],
  ['env', /^-[uC]$/],
  ['command', undefined],
  ['exec', /^-a$/],
  ['nohup', undefined],
]);
const shells = /^(?:(?:ba|da|k|z)?sh|su)$/;
const sshOptionWithValue = /^-[bcDEeFIiJLlmOopQRSWw]$/;

/** Removes sudo and the like from the start of a command. `environment` names the variables that they set. */
export function unwrapped<Word extends { text: string }>(
  words: readonly Word[],
): { words: Word[]; environment: string[] } {
  const rest = [...words];
  const environment: string[] = [];
  const first = (): string => rest[0]?.text ?? '';
  // `command -v` only looks the program up.
  while (wrappers.has(basename(first())) && !/^-[vV]$/.test(rest[1]?.text ?? '')) {
    const optionWithValue = wrappers.get(basename(first()));
    rest.shift();
    while (/^-|^\w+=/.test(first())) {
      if (!first().startsWith('-')) environment.push(first().replace(/=.*/s, ''));
      rest.splice(0, optionWithValue?.test(first()) === true ? 2 : 1);
    }
  }
  return { words: rest, environment };
}

/** A script that a command passes to a shell. */
export interface InnerScript {
  lines: Text[];
  /** True if the script is the command's input, which it therefore cannot read itself. */
  isInput: boolean;
}

/**
 * Returns the script that eval, trap, ssh or a shell runs; undefined for other commands, or if it is in a
 * file.
 */
export function innerScriptOf(command: ShellCommand): InnerScript | undefined {
  const { program, words, input } = command;
  const given = argumentsOf(command);
  const fromInput = input?.lines && { lines: input.lines, isInput: true };
  if (program === 'eval') return scriptIn(words.slice(1));
  if (program === 'trap') return scriptIn(words.slice(1, 2));
  if (program === 'ssh') {
    const host = given.findIndex(
      (word, n) => !word.startsWith('-') && !sshOptionWithValue.test(given[n - 1] ?? ''),
    );
    return scriptIn(words.slice(host + 2)) ?? fromInput;
  }
  if (!shells.test(program)) return undefined;
  const option = given.findIndex((word) => /^-[a-z]*c$/.test(word));
  if (option >= 0) return scriptIn(words.slice(option + 2, option + 3));
  return program === 'su' || given.every((word) => word.startsWith('-')) ? fromInput : undefined;
}

/** A file that a command runs or sources. */
export interface FileCall {
  path: Text;
  given: Text[];
  isSourced: boolean;
}

/** Returns the file that a command sources or passes to a shell, or else its own program. */
export function fileCallOf({ program, words }: ShellCommand): FileCall | undefined {
  const isSourced = program === '.' || program === 'source';
  const takesFile = isSourced || /^(?:ba|da)?sh$/.test(program);
  const index = takesFile ? words.findIndex(({ text }, n) => n > 0 && !text.startsWith('-')) : 0;
  const path = words[index];
  return path && { path, given: words.slice(index + 1), isSourced };
}

/**
 * Returns the state in which a file starts. One that is sourced shares the variables and the flow of its
 * caller.
 */
export function stateInFile({ given, isSourced }: FileCall, caller: State): State {
  const own: State = isSourced
    ? caller
    : { ...caller, runs: runsIn(caller), variables: newVariables(), jumps: new Map(), shadowed: new Map() };
  if (!isSourced || given.length > 0) own.variables.set('@', given);
  return own;
}

function scriptIn(words: readonly Text[]): InnerScript | undefined {
  const [first] = words;
  if (first === undefined) return undefined;
  const whole = words.map(({ text }) => text).join(' ');
  const lines = whole.split('\n').map((text, n) => ({ ...first, text, line: first.line + n }));
  return { lines, isInput: false };
}
