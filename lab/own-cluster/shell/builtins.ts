import type { Assignment, TestExpression } from 'unbash';
import { argumentsOf, textsOf, type ShellCommand, type Text } from './command.ts';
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

/** Applies what a command of the shell itself does to the variables and to the flow of the script. */
export function applyBuiltin(command: ShellCommand, state: State): void {
  const { variables, jumps } = state;
  const { program } = command;
  const given = argumentsOf(command);
  switch (program) {
    case 'read':
    case 'unset':
    case 'getopts':
    case 'mapfile':
    case 'readarray':
    case 'let':
      for (const word of given) variables.delete(word.replace(/\W.*/, ''));
      break;
    case 'printf':
      if (given[0] === '-v') variables.delete(given[1] ?? '');
      break;
    case 'source':
    case '.':
      variables.clear(); // The other file may set any variable.
      break;
    case 'set':
      if (given.includes('--') || /^[^-+]/.test(given[0] ?? '')) variables.delete('@');
      break;
    case 'shift': {
      const count = Number(given[0] ?? 1);
      const rest = variables.get('@')?.slice(count);
      if (rest === undefined || Number.isNaN(count) || jumps.size > 0) variables.delete('@');
      else variables.set('@', rest);
      break;
    }
    case 'exit':
      if (!isInitialCheck(command, state)) takeJump(state, 'exit');
      break;
    case 'break':
    case 'continue':
      // `break 2` leaves outer loops too. Whatever follows in the function then counts as uncertain.
      if (given.length > 0 && given[0] !== '1' && !jumps.has('return')) jumps.set('return', 'maybe');
      takeJump(state, program);
      break;
    case 'return':
      takeJump(state, 'return');
      break;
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
