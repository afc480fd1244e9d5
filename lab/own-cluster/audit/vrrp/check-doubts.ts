// Finds what makes the commands of a check answer otherwise than they seem to.
import { basename } from 'node:path/posix';
import { parse, type SyntaxNode } from 'unbash';
import { textsOf, type ShellCommand } from '../../model/shell-command.ts';
import { plainWords, stopCommand } from './check-questions.ts';
import { commandsOf, nodesIn, type CheckBody } from './check-result.ts';

/** How keepalived runs a check. */
export interface Invocation {
  /** The program and arguments of the shell, as `ps` shows them; empty if there is no shell. */
  shellCommand: string;
  /** The path of the script; undefined if keepalived.conf has the commands. */
  path: string | undefined;
  /** True if the shell is sh, on a system on which that may be dash. */
  mayBeDash: boolean;
  user: string | undefined;
  timeoutSeconds: number;
}

export interface Doubt {
  /** A whole sentence. */
  reason: string;
  remedy: string;
}

export const tryByHand =
  'On a test server, make sure that it exits with 0 while the service runs, and with an error when that has stopped. Then accept this line in lab.yaml.';

/** Beyond this size, following a check several times takes too long. */
const maxCharacters = 50_000;

export function doubtAbout(body: CheckBody, invocation: Invocation): Doubt | undefined {
  if (body.text.length > maxCharacters) return { reason: 'Its script is too long.', remedy: tryByHand };
  const tree = parse(body.text);
  const commands = commandsOf(body);
  if (commands === undefined || tree.errors?.[0] !== undefined)
    return { reason: 'lab cannot follow its script.', remedy: "Look for errors with 'bash -n'." };
  const nodes = nodesIn(tree);
  const [ofBash] = invocation.mayBeDash ? nodes.flatMap((each) => bashSyntaxIn(each, body.text) ?? []) : [];
  if (ofBash !== undefined)
    return {
      reason: `Its script uses ${ofBash}, but runs with sh. On Debian and Ubuntu that is dash, which reads it differently.`,
      remedy: 'Run the script with bash, e.g. with #!/bin/bash as its first line.',
    };
  if (nodes.some((each) => each.type === 'Statement' && each.background === true))
    return { reason: 'Its script runs a command in the background.', remedy: tryByHand };
  return commands.flatMap((each) => doubtAboutCommand(each, commands, invocation) ?? [])[0];
}

function bashSyntaxIn(node: SyntaxNode, text: string): string | undefined {
  if (node.type === 'Function' && text.startsWith('function ', node.pos)) return 'function';
  if (node.type === 'Redirect' && node.operator.startsWith('&')) return node.operator;
  if (node.type === 'Redirect' && node.operator === '>&' && !/^[\d-]$/.test(node.target?.value ?? ''))
    return '>&';
  if (node.type === 'Redirect' && node.target?.value.startsWith('/dev/tcp/') === true) return '/dev/tcp';
  if (node.type === 'Pipeline' && node.operators.includes('|&')) return '|&';
  if (node.type === 'Command') {
    const words = [node.name, ...node.args].map((each) => each?.text ?? '');
    if (/^(?:\[|test)$/.test(words[0] ?? '')) return words.find((word) => word === '==');
    return /^(?:source|let|declare|shopt)$/.test(words[0] ?? '')
      ? words[0]
      : words.find((word) => word === 'pipefail');
  }
  return bashNodes[node.type];
}

const bashNodes: Partial<Record<SyntaxNode['type'], string>> = {
  TestCommand: '[[',
  ArithmeticCommand: '((',
  ArithmeticFor: '((',
  HereString: '<<<',
  ProcessSubstitution: '<(',
  ArrayValue: 'an array',
  BraceExpansion: 'a list in braces',
};

const harmlessOutput = /^\/(?:dev\/(?:null$|std|tcp\/)|tmp\/|var\/log\/)|\.log$/;

/** Linux keeps only this many characters of the name of a process. */
const maxNameLength = 15;

function doubtAboutCommand(
  command: ShellCommand,
  all: readonly ShellCommand[],
  invocation: Invocation,
): Doubt | undefined {
  const [program = '', ...given] = plainWords(textsOf(command.words));
  const line = [program, ...given].join(' ');
  const { user = 'root' } = invocation;
  if (/^(?:trap|alias|eval|source|\.)$/.test(program) || (program !== '' && /[$`]/.test(basename(program))))
    return { reason: `lab does not follow '${program}' in a check.`, remedy: tryByHand };
  const output = command.outputs.find(({ path }) => !harmlessOutput.test(path));
  if (output !== undefined)
    return {
      reason: `It writes to ${output.path}, which may fail or have other effects.`,
      remedy: tryByHand,
    };
  if (program === 'sleep' && command.runs === 'always' && !(Number(given[0]) < invocation.timeoutSeconds))
    return {
      reason: `It may sleep beyond its timeout of ${invocation.timeoutSeconds} s.`,
      remedy: tryByHand,
    };
  if (/^(?:pgrep|pkill|pidof|killall|systemctl)$/.test(program) && !namesOneService(command, line))
    return { reason: `Its ${program} does not plainly name one service.`, remedy: tryByHand };
  if (!/^(?:echo|printf|logger)$/.test(program) && /[^\t -~]/.test(line))
    return { reason: `Its command ${program} has a character beyond ASCII.`, remedy: 'Type the line again.' };
  if (user !== 'root' && (/^(?:killall|pkill|kill)$/.test(program) || stopCommand.test(line)))
    return { reason: `It runs ${program} as ${user}, who may lack the permission.`, remedy: tryByHand };
  const pattern = given.at(-1) ?? '';
  if (/^(?:pgrep|pkill)$/.test(program)) return doubtAboutPgrep(given, pattern, command, invocation);
  if (!program.endsWith('grep') || given.includes('-v')) return undefined;
  if (!all.some((each) => each.program === 'ps' && each.line === command.line)) return undefined;
  const skipsGrep =
    pattern.includes('[') ||
    all.some((each) => each.line === command.line && textsOf(each.words).join(' ').endsWith('grep -v grep'));
  return !skipsGrep || mayMatch(pattern, invocation.shellCommand) ? findsItself(program) : undefined;
}

/** pgrep refuses a second name, and the others succeed while any one of them runs. */
function namesOneService({ words }: ShellCommand, line: string): boolean {
  const query = /^(?:pgrep|pidof|systemctl (?:-\S+ )*is-active) (.*)/.exec(line)?.[1] ?? '';
  const isOneWord = words.at(-1)?.text.includes(' ') === true;
  const names = query.replaceAll(/(?<!\S)-(?:[uUgGPstFo] )?\S+/g, '').match(/\S+/g) ?? [];
  return words.every(({ isKnown }) => isKnown) && (names.length <= 1 || isOneWord);
}

function doubtAboutPgrep(
  given: readonly string[],
  pattern: string,
  { program }: ShellCommand,
  { shellCommand, path = '' }: Invocation,
): Doubt | undefined {
  const has = (letter: string): boolean => given.some((each) => new RegExp(`^-[a-z]*${letter}`).test(each));
  if (has('f') || given.includes('--full'))
    return mayMatch(pattern, shellCommand) ? findsItself(program) : undefined;
  if (/^[\w.-]+$/.test(pattern) && pattern.length > maxNameLength)
    return {
      reason: `${program} compares only ${maxNameLength} characters of a name, so it cannot find ${pattern}.`,
      remedy: `Use the first ${maxNameLength} characters.`,
    };
  const ownName = basename(path).slice(0, maxNameLength);
  const isFound = has('x') ? pattern === ownName : mayMatch(pattern, ownName);
  return isFound ? findsItself(program) : undefined;
}

/** The pattern is the user's, so lab does not run it. One of its words must be absent from the text. */
function mayMatch(pattern: string, text: string): boolean {
  if (text === '') return false;
  if (/\$[\w{(]|`/.test(pattern)) return true;
  // The usual trick: [n]ginx does not match itself.
  const plain = pattern.replaceAll(/\[(\w)\]/g, '$1').toLowerCase();
  return plain
    .split('|')
    .some((each) => (each.match(/[\w/-]+/g) ?? []).every((word) => text.toLowerCase().includes(word)));
}

const findsItself = (program: string): Doubt => ({
  reason: `Its ${program} may find the processes of the check itself.`,
  remedy: "Ask for the exact name of the service's process, with 'pgrep -x'.",
});
