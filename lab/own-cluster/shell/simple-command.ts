import { basename } from 'node:path/posix';
import type { Command, CommandArgument, Redirection } from 'unbash';
import { argumentsOf, type Input, type ShellCommand, type Text } from '../model/shell-command.ts';
import { expandHereDocument, expandWhole, expandWord } from './expand.ts';
import { runsIn, type State } from './state.ts';
import { unwrapped } from './wrappers.ts';

const unknownInput: Input = { lines: undefined, isHereDocument: false };

/** Expands the words and redirections of a command. */
export function expandCommand(node: Command, state: State): ShellCommand {
  const written = node.name === undefined ? [] : [node.name, ...node.args];
  const { words, environment } = unwrapped(written.flatMap((each) => expandArgument(each, state)));
  const assigned = node.prefix.flatMap((each) => (each.type === 'Assignment' ? each.name : []));
  const { input, outputs, isPiped, isRemote, uncalledFunction } = redirected(state, node.redirects);
  return {
    program: basename(words[0]?.text ?? ''),
    words,
    line: words[0]?.line ?? state.lineAt(node.pos),
    lastLine: Math.max(words[0]?.line ?? 0, state.lineAt(node.end - 1)),
    runs: runsIn(state),
    input,
    outputs,
    isPiped,
    environment: [...assigned, ...environment],
    isRemote,
    uncalledFunction,
  };
}

function expandArgument(argument: CommandArgument, state: State): Text[] {
  if (argument.type === 'Word') return expandWord(argument, state);
  return [{ text: argument.text, line: state.lineAt(argument.pos), isKnown: false }];
}

/** Returns the state with these redirections in place. It shares its variables with the original. */
export function redirected(state: State, redirections: readonly Redirection[]): State {
  const result = { ...state };
  for (const each of redirections) {
    if (each.type === 'HereDoc') {
      result.input = { lines: expandHereDocument(each, state), isHereDocument: true };
      if (each.closing === undefined)
        state.trace.gaps.push({ text: 'This here-document does not end', line: state.lineAt(each.pos) });
    } else if (each.target === undefined) continue;
    else if (each.type === 'HereString') result.input = inputOf(expandWhole(each.target, state));
    else if (each.operator === '<') result.input = unknownInput;
    else if (/^&?>[>|]?$/.test(each.operator) && isStandardOutput(each.descriptor)) {
      const path = expandWhole(each.target, state).text;
      result.outputs = [{ path, appends: each.operator.endsWith('>>') }];
    }
  }
  return result;
}

function isStandardOutput(descriptor: Redirection['descriptor']): boolean {
  return descriptor === undefined || (descriptor.type === 'FileDescriptor' && descriptor.value === 1);
}

function inputOf(whole: Text): Input {
  const lines = whole.text.split('\n').map((text, n) => ({ ...whole, text, line: whole.line + n }));
  return { lines, isHereDocument: false };
}

/** Returns what a command prints, as the input of the next one in a pipeline. */
export function printedBy(command: ShellCommand | undefined): Input {
  if (command === undefined || command.outputs.length > 0) return unknownInput;
  const { program, input = unknownInput, words } = command;
  const given = argumentsOf(command);
  if (program === 'tee' || (program === 'cat' && given.every((word) => word === '-'))) return input;
  const text = given.join(' ');
  // Shells differ in how echo treats options and backslashes.
  if (program !== 'echo' || /^-|\\/.test(text)) return unknownInput;
  return inputOf({
    text,
    line: words[1]?.line ?? command.line,
    isKnown: words.every(({ isKnown }) => isKnown),
  });
}
