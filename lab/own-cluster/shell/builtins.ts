import type { Assignment, Command, TestExpression } from 'unbash';
import { argumentsOf, textsOf, type ShellCommand, type Text } from '../model/shell-command.ts';
import { expandWhole, expandWord } from './expand.ts';
import { setVariable, takeJump, type State, type Status } from './state.ts';

export const declarations = ['export', 'local', 'readonly', 'declare', 'typeset'];

export function assign({ name, value, append, index }: Assignment, state: State): void {
  if (append === true || index !== undefined) setVariable(state, name, undefined);
  else if (value.type === 'Word') setVariable(state, name, [expandWhole(value, state)]);
  else {
    const elements = value.elements.flatMap((element) => expandWord(element, state));
    setVariable(state, name, elements);
  }
}

export function declare({ name, args }: Command, state: State): void {
  const isLocal = state.calls.length > 0 && !['export', 'readonly'].includes(name?.value ?? '');
  for (const each of args) {
    const variable = each.type === 'Word' ? each.value : each.name;
    if (isLocal && !state.shadowed.has(variable)) state.shadowed.set(variable, state.variables.get(variable));
    if (each.type === 'Assignment') assign(each, state);
    else if (isLocal) state.variables.delete(variable);
  }
}

/** The commands that set or remove the variables that their arguments name. */
const variableSetters = ['read', 'unset', 'getopts', 'mapfile', 'readarray', 'let'];

/** Applies what a command of the shell itself does to the variables and to the flow of the script. */
export function applyBuiltin(command: ShellCommand, state: State): void {
  if (command.program === 'shift') shiftArguments(command, state);
  forgetVariables(command, state);
  applyJump(command, state);
}

function shiftArguments(shift: ShellCommand, { variables, jumps }: State): void {
  const count = Number(argumentsOf(shift)[0] ?? 1);
  const rest = variables.get('@')?.slice(count);
  if (rest === undefined || Number.isNaN(count) || jumps.size > 0) variables.delete('@');
  else variables.set('@', rest);
}

/** Matches the libraries of init scripts and resource agents, which leave their caller's variables alone. */
const functionLibrary = /\/(?:lsb\/init-functions|init\.d\/functions|(?:\.?ocf-)?shellfuncs|rc\.status)$/;

/** Forgets the variables to which a command gives a value that the script does not show. */
function forgetVariables(command: ShellCommand, { variables }: State): void {
  const { program } = command;
  const given = argumentsOf(command);
  const [first = '', second = ''] = given;
  if (variableSetters.includes(program)) for (const word of given) variables.delete(word.replace(/\W.*/, ''));
  if (program === 'printf' && first === '-v') variables.delete(second);
  if (program === 'set' && (given.includes('--') || /^[^-+]/.test(first))) variables.delete('@');
  // The other file may set any variable.
  if ((program === 'source' || program === '.') && !functionLibrary.test(first)) variables.clear();
}

function applyJump(command: ShellCommand, state: State): void {
  const { program } = command;
  if (program === 'return') takeJump(state, 'return');
  if (program === 'exit' && !isInitialCheck(command, state)) takeJump(state, 'exit');
  if (program === 'break' || program === 'continue') {
    const [levels = '1'] = argumentsOf(command);
    // `break 2` leaves outer loops too. Whatever follows in the function then counts as uncertain.
    if (levels !== '1' && !state.jumps.has('return')) state.jumps.set('return', 'maybe');
    takeJump(state, program);
  }
}

/**
 * Returns true for an error exit that may happen before the first change, e.g. if the user is not root. The
 * script then does everything or nothing, so the audit continues as if the check had passed.
 */
function isInitialCheck(exit: ShellCommand, { trace }: State): boolean {
  return exit.runs === 'maybe' && !trace.hasChanges && /^[1-9]\d*$/.test(argumentsOf(exit)[0] ?? '');
}

/** Returns the exit status of the commands whose result follows from their arguments. */
export function statusOf({ program, words }: ShellCommand): Status {
  if (program === 'true' || program === ':') return true;
  if (program === 'false') return false;
  if (program === 'test') return compare(words.slice(1));
  return program === '[' ? compare(words.slice(1, -1)) : undefined;
}

export const negated = (status: Status): Status => (status === undefined ? undefined : !status);

/** Evaluates `[[ ... ]]`. */
export function statusOfTest(test: TestExpression, state: State): Status {
  const operator = (text: string): Text => ({ text, line: 0, isKnown: true });
  if (test.type === 'TestUnary') return compare([operator(test.operator), expandWhole(test.operand, state)]);
  if (test.type !== 'TestBinary') return undefined;
  const right = expandWhole(test.right, state);
  const mayBePattern = /[*?[(]/.test(right.text);
  return mayBePattern ? undefined : compare([expandWhole(test.left, state), operator(test.operator), right]);
}

function compare(words: readonly Text[]): Status {
  if (!words.every(({ isKnown }) => isKnown)) return undefined;
  const [first, second, third] = textsOf(words);
  if (words.length === 2 && first === '-z') return second === '';
  if (words.length === 2 && first === '-n') return second !== '';
  if (words.length !== 3) return undefined;
  if (second === '=' || second === '==') return first === third;
  if (second === '!=') return first !== third;
  if (!/^\d+ \d+$/.test(`${first ?? ''} ${third ?? ''}`)) return undefined;
  if (second === '-eq') return Number(first) === Number(third);
  return second === '-ne' ? Number(first) !== Number(third) : undefined;
}
