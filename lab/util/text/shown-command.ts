import { parse, type Command, type Redirection, type Statement, type SyntaxNode } from 'unbash';
import { shellQuote } from '../programs/shell-quote.ts';
import { grammarOf, isListed, isName, isUsualRedirection, type Grammar } from './harmless-words.ts';

/** Stands for one or more words that may be secret. */
export const hidden = '…';

/**
 * Returns a command with only the words that are known to be harmless where they stand. A single word is a
 * command line for the shell; several words are a program and its arguments.
 */
export function shownCommand(words: readonly string[]): string {
  const [first = ''] = words;
  // The first word is the program that the user means to run, whether lab knows it or not.
  const [ownProgram] = /^[\w./-]+(?!\S)/.exec(first.trim()) ?? [];
  return words.length === 1 ? shownLine(first, ownProgram) : joined(shownProgram(words, ownProgram));
}

function joined(words: readonly string[]): string {
  return words.filter((word, n) => word !== hidden || words[n - 1] !== hidden).join(' ');
}

function shownLine(line: string, ownProgram?: string): string {
  const { commands, errors = [] } = parse(line);
  return errors.length > 0 ? hidden : shownStatements(commands, ownProgram);
}

function shownStatements(statements: readonly Statement[], ownProgram?: string): string {
  const texts = statements.map(
    ({ command, background }) => `${shownNode(command, ownProgram)}${background === true ? ' &' : ';'}`,
  );
  return texts.join(' ').replace(/;$/, '');
}

function shownNode(node: SyntaxNode, ownProgram?: string): string {
  if (node.type === 'Command') return shownSimpleCommand(node, ownProgram);
  if (node.type === 'Subshell') return `(${shownStatements(node.body.commands)})`;
  if (node.type === 'BraceGroup') return `{ ${shownStatements(node.body.commands)}; }`;
  if (node.type === 'Redirected')
    return joined([shownNode(node.command), ...node.redirects.map(shownRedirection)]);
  if (node.type !== 'AndOr' && node.type !== 'Pipeline') return hidden;
  return node.commands
    .flatMap((command, n) => [shownNode(command, ownProgram), node.operators[n] ?? []].flat())
    .join(' ');
}

function shownSimpleCommand({ prefix, name, args, redirects }: Command, ownProgram?: string): string {
  const assignments = prefix.filter(({ type }) => type === 'Assignment').map(() => hidden);
  const words = args.map((word) => (word.type === 'Word' ? word.value : hidden));
  const program = name === undefined ? [] : shownProgram([name.value, ...words], ownProgram);
  return joined([...assignments, ...program, ...redirects.map(shownRedirection)]);
}

function shownRedirection(redirection: Redirection): string {
  if (redirection.type !== 'Redirect') return `${redirection.operator}${hidden}`;
  const { descriptor, operator, target } = redirection;
  const from = descriptor?.type === 'FileDescriptor' && descriptor.value === 2 ? '2' : '';
  const to = target !== undefined && isUsualRedirection(target.value) ? target.value : hidden;
  return `${from}${operator}${to}`;
}

function shownProgram([program, ...args]: readonly string[], ownProgram?: string): string[] {
  if (program === undefined) return [];
  const grammar = grammarOf(program);
  if (grammar !== undefined) return [program, ...shownArguments(args, grammar)];
  // A password with a space or a semicolon, if badly quoted, puts its second half where a program would be.
  const isProgram = program === ownProgram || /^(?:\.|\/(?:usr|opt|etc|root|home))\/[\w./-]+$/.test(program);
  if (!isProgram) return [hidden];
  return args.length === 0 ? [program] : [program, hidden];
}

/** Reads arguments from left to right, and stops at the first one that the grammar does not explain. */
function shownArguments(args: readonly string[], grammar: Grammar): string[] {
  const shown: string[] = [];
  const rest = [...args];
  let names = grammar.names ?? 0;
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (isListed(word, grammar.shown) || isListed(word, grammar.hidden)) {
      shown.push(word, ...rest.splice(0, 1).map((value) => shownValue(word, value, grammar)));
    } else if (isListed(word, grammar.words)) {
      shown.push(word);
    } else if (isListed(word, grammar.verbs)) {
      shown.push(word);
      names = Infinity;
    } else if (names > 0 && isName(word)) {
      shown.push(word);
      names--;
    } else {
      return [...shown, ...(names > 0 ? [hidden] : shownRest([word, ...rest], grammar))];
    }
  }
  return shown;
}

function shownValue(option: string, value: string, grammar: Grammar): string {
  return isListed(option, grammar.shown) && isName(value) ? value : hidden;
}

function shownRest(words: readonly [string, ...string[]], { runs }: Grammar): string[] {
  const [first, ...others] = words;
  if (runs === undefined || first.startsWith('-')) return [hidden];
  if (runs === 'program' || (runs === 'either' && others.length > 0)) return shownProgram(words);
  const line = shownLine(first);
  return [line === hidden ? hidden : shellQuote(line), ...others.map(() => hidden)];
}
