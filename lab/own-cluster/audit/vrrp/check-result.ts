// Works out how a check ends. Its usual commands are replaced with their answers, and the script is followed
// like any other. Whatever else decides the exit code leaves the result unknown.
import { forEachChild, parse, type Statement, type SyntaxNode } from 'unbash';
import { insert, replace, spliced, type Splice } from '../../formats/splice.ts';
import { argumentsOf, textsOf, type ShellCommand } from '../../model/shell-command.ts';
import { readScript } from '../../shell/read-script.ts';
import { shellQuote } from '../../../util/programs/shell-quote.ts';
import {
  alwaysSucceeds,
  connection,
  outputsOf,
  pipelineText,
  questionIn,
  stopCommand,
  type Question,
} from './check-questions.ts';

/** A check as a shell script. */
export interface CheckBody {
  text: string;
  /** Its arguments. */
  given: string[];
}

/** Whether the questions of each kind succeed. */
type Answers = Record<Question['about'], boolean>;
type Result = 'passes' | 'fails' | undefined;

/** With `works`, it passes while the service runs, and fails when that has stopped. */
export function behaviourOf(body: CheckBody): 'works' | 'always-passes' | 'always-fails' | undefined {
  const anyway = resultOf(body, undefined);
  if (anyway !== undefined) return anyway === 'passes' ? 'always-passes' : 'always-fails';
  const asksService = nodesIn(parse(body.text)).some((node) => isAboutService(pipelineOf(node)));
  const works = [true, false].some((other) => {
    const healthy = { service: true, other };
    const broken = { service: false, other: asksService ? other : !other };
    return resultOf(body, healthy) === 'passes' && resultOf(body, broken) === 'fails';
  });
  return works ? 'works' : undefined;
}

const isAboutService = (pipeline: string): boolean =>
  questionIn(pipeline)?.about === 'service' || outputsOf(pipeline) !== undefined;

/** Returns a node and all that it contains. */
export function nodesIn(node: SyntaxNode): SyntaxNode[] {
  return [node, ...childrenOf(node).flatMap(nodesIn)];
}

function childrenOf(node: SyntaxNode): SyntaxNode[] {
  const children: SyntaxNode[] = [];
  forEachChild(node, (child) => void children.push(child));
  return children;
}

/** Returns the commands that may run, with the lines of `body.text`; undefined if lab cannot follow them. */
export function commandsOf({ text, given }: CheckBody): ShellCommand[] | undefined {
  const { commands, gaps } = readScript(
    `own_check() { true; ${text}\n}\nown_check ${given.map(shellQuote).join(' ')}`,
  );
  return gaps.length > 0 ? undefined : commands.filter(({ runs }) => runs !== 'never');
}

/** @param answers undefined to ask whether the result is the same with any answers */
function resultOf(body: CheckBody, answers: Answers | undefined): Result {
  const tree = parse(body.text);
  const endsOnError = /^(?:#!\S+|[ \t]*set) -(?:[a-z]*e|o errexit)/m.test(body.text);
  if (endsOnError && answers === undefined) return undefined;
  const edits = [
    ...(endsOnError ? tree.commands.slice(0, -1).flatMap(exitOnError) : []),
    ...exitsAtEnd(tree.commands),
  ];
  const explicit = `${spliced(body.text, edits)}\nexit 0`;
  const commands = commandsOf({ ...body, text: spliced(explicit, answered(parse(explicit), answers)) }) ?? [];
  const lineOf = ({ words }: ShellCommand): string => textsOf(words).join(' ');
  const stops = commands.filter((each) => stopCommand.test(lineOf(each)));
  if (stops.length > 0) return answers !== undefined && stops[0]?.runs === 'always' ? 'fails' : undefined;
  // Any other command may bring about a takeover in its own way.
  if (answers === undefined && !commands.every(onlyAsks)) return undefined;
  const codes = commands.filter(({ program }) => program === 'exit').map((each) => argumentsOf(each).join());
  if (codes.length === 0) return undefined;
  if (codes.every((code) => code === '0')) return 'passes';
  return codes.every((code) => /^[1-9]\d*$/.test(code) && Number(code) < 256) ? 'fails' : undefined;
}

function onlyAsks({ words, program }: ShellCommand): boolean {
  const isOfShellOrFilter = /^(?:|true|false|exit|\[|test|ps|grep|wc)$/.test(program);
  return isOfShellOrFilter || questionIn(pipelineText([textsOf(words)])) !== undefined;
}

/** The shell's -e ends a script if a plain command fails. lab knows that only of its questions. */
function exitOnError({ command }: Statement): Splice[] {
  return questionIn(pipelineOf(command)) === undefined ? [] : [insert(command.end, ' || exit 1')];
}

/** Writes out that the last command of a script decides its exit code. */
function exitsAtEnd(statements: readonly Statement[]): Splice[] {
  const last = statements.at(-1)?.command;
  if (last === undefined) return [];
  if (last.type === 'If') {
    const branches = [last.then, ...last.elif.map((each) => each.then), ...(last.else ? [last.else] : [])];
    return branches.flatMap(({ commands }) => exitsAtEnd(commands));
  }
  const fallback = last.type === 'AndOr' && last.operators.at(-1) === '||' ? last.commands.at(-1) : undefined;
  if (alwaysSucceeds(pipelineOf(fallback))) return [];
  return [insert(last.pos, 'if '), insert(last.end, '; then exit 0; else exit 1; fi')];
}

/** Returns the text of a simple command, or of a pipeline of those; empty for any other node. */
function pipelineOf(node: SyntaxNode | undefined): string {
  const parts = node?.type === 'Pipeline' ? node.commands : [node];
  const commands = parts.filter((each) => each?.type === 'Command');
  if (commands.length < parts.length) return '';
  const targets = commands.flatMap(({ redirects }) =>
    redirects.map((each) => (each.type === 'Redirect' ? each.target?.value : '')),
  );
  if (commands.length === 1 && targets.some((each) => each?.startsWith('/dev/tcp/'))) return connection;
  return pipelineText(
    commands.map(({ name, args }) => [
      name?.value ?? '',
      ...args.map((each) => (each.type === 'Word' ? each.value : each.text)),
    ]),
  );
}

/** The shell reader compares only for equality. For a count, these tests mean the same. */
const countTests = new Map([
  ['-gt 0', '-ne 0'],
  ['-ge 1', '-ne 0'],
  ['-lt 1', '-eq 0'],
  ['-le 0', '-eq 0'],
]);

/** Returns the splices that replace the usual commands with their answers. */
function answered(node: SyntaxNode, answers: Answers | undefined): Splice[] {
  const by = (text: string): Splice[] => [replace({ from: node.pos, to: node.end }, text)];
  if (node.type === 'CommandExpansion') {
    const [only, second] = node.script?.commands ?? [];
    const outputs = second === undefined ? outputsOf(pipelineOf(only?.command)) : undefined;
    return outputs && answers ? by(answers.service ? outputs.running : outputs.stopped) : [];
  }
  const pipeline = pipelineOf(node);
  const negation =
    node.type === 'Pipeline' && node.prefixes.some(({ type }) => type === 'Negation') ? '! ' : '';
  if (alwaysSucceeds(pipeline)) return by(`${negation}true`);
  const question = questionIn(pipeline);
  if (question !== undefined) return answers ? by(`${negation}${answers[question.about]}`) : [];
  const children = childrenOf(node);
  return children.flatMap((child, n) => [
    ...countTest(child, children[n + 1]),
    ...failureCodeUse(children[n - 1], child, answers),
    ...answered(child, answers),
  ]);
}

function countTest(operator: SyntaxNode, operand: SyntaxNode | undefined): Splice[] {
  if (operator.type !== 'Word' || operand?.type !== 'Word') return [];
  const same = countTests.get(`${operator.value} ${operand.value}`);
  return same === undefined ? [] : [replace({ from: operator.pos, to: operand.end }, same)];
}

/** Puts the exit code of a question that has failed in the place of `$?` in the next command. */
function failureCodeUse(
  before: SyntaxNode | undefined,
  next: SyntaxNode,
  answers: Answers | undefined,
): Splice[] {
  if (before?.type !== 'Statement' || next.type !== 'Statement') return [];
  const question = questionIn(pipelineOf(before.command));
  if (question === undefined || answers?.[question.about] !== false) return [];
  const first = nodesIn(next).find(({ type }) => type === 'Command' || type === 'TestCommand');
  if (first === undefined || alwaysSucceeds(pipelineOf(first))) return [];
  const uses = nodesIn(first).filter((each) => each.type === 'SimpleExpansion' && each.text === '$?');
  // A code that lab does not know must not equal one that the script expects.
  return uses.map(({ pos, end }) => replace({ from: pos, to: end }, String(question.failureCode ?? 254)));
}
