import {
  forEachChild,
  type AndOr,
  type Case,
  type Command,
  type For,
  type If,
  type Pipeline,
  type Statement,
  type SyntaxNode,
  type While,
} from 'unbash';
import { applyBuiltin, assign, declarations, declare, negated, statusOf, statusOfTest } from './builtins.ts';
import { changesCluster } from './cluster-commands.ts';
import {
  leastOf,
  type NumberedLine,
  type Runs,
  type ShellCommand,
  type Text,
} from '../model/shell-command.ts';
import { expandWhole, expandWord } from './expand.ts';
import { parseScript } from './syntax.ts';
import { expandCommand, printedBy, redirected } from './simple-command.ts';
import {
  branchOf,
  define,
  joinBranches,
  runsIn,
  setVariable,
  takeJump,
  targetOf,
  type Jump,
  type ShellFunction,
  type State,
  type Status,
} from './state.ts';
import { restoreVariable } from './variables.ts';
import { fileCallOf, innerScriptOf, stateInFile, type InnerScript } from './wrappers.ts';

type Branch = (state: State) => void;

const nothing: Branch = () => undefined;
const maxCallDepth = 30;

/** Follows a script without running anything, and adds its commands to the trace of `state`. */
export function followScript(lines: readonly NumberedLine[], state: State): void {
  const { tree, lineAt, error } = parseScript(lines);
  if (error !== undefined)
    state.trace.gaps.push({ text: `The shell cannot read this line: ${error.message}`, line: error.line });
  followList(tree.commands, { ...state, lineAt });
}

function followList(statements: readonly Statement[], state: State): Status {
  let status: Status = true;
  for (const { command, background } of statements) {
    const isAfterJump = state.runs !== 'never' && runsIn(state) === 'never';
    const isApart = background === true || isAfterJump;
    status = follow(command, isApart ? branchOf(state, runsIn(state)) : state);
    const code = status === true ? [{ text: '0', line: 0, isKnown: true }] : undefined;
    restoreVariable(state.variables, '?', code);
  }
  return state.jumps.size === 0 ? status : undefined;
}

export function follow(node: SyntaxNode, state: State): Status {
  if (--state.trace.stepsLeft < 0) return undefined;
  switch (node.type) {
    case 'Command':
      return followCommand(node, state);
    case 'Pipeline':
      return followPipeline(node, state);
    case 'AndOr':
      return followAndOr(node, state);
    case 'CompoundList':
      return followList(node.commands, state);
    case 'BraceGroup':
      return follow(node.body, state);
    case 'Subshell':
      return follow(node.body, branchOf(state, 'always'));
    case 'Redirected':
      return follow(node.command, redirected(state, node.redirects));
    case 'TestCommand':
      followSubstitutions(node, state);
      return statusOfTest(node.expression, state);
    default:
      followBlock(node, state);
      return undefined;
  }
}

/** Follows the constructs whose exit status lab does not work out. */
function followBlock(node: SyntaxNode, state: State): void {
  if (node.type === 'If') followIf([node, ...node.elif], node.else, state);
  else if (node.type === 'Case') followCase(node, state);
  else if (node.type === 'For') followFor(node, state);
  else if (node.type === 'While') followWhile(node, state);
  else if (node.type === 'Function') define(node, state);
  else if (node.type === 'ArithmeticCommand')
    for (const name of node.body.match(/\w+/g) ?? []) state.variables.delete(name);
  else if (node.type === 'Select' || node.type === 'ArithmeticFor' || node.type === 'Coproc') {
    state.variables.clear();
    repeat((pass) => follow(node.body, pass), state);
  }
}

/** Follows both outcomes of a condition. The branch that is not taken is traced as never running. */
function choose(status: Status, onSuccess: Branch, onFailure: Branch, state: State): void {
  if (status === undefined) followOneOf([onSuccess, onFailure], state);
  else {
    (status ? onFailure : onSuccess)(branchOf(state, 'never'));
    (status ? onSuccess : onFailure)(state);
  }
}

function followOneOf([first, ...others]: readonly [Branch, ...Branch[]], state: State): void {
  const after = (branch: Branch): State => {
    const own = branchOf(state, 'maybe');
    branch(own);
    return own;
  };
  joinBranches(state, [after(first), ...others.map(after)]);
}

function followIf(
  [first, ...rest]: Pick<If, 'clause' | 'then'>[],
  otherwise: If['else'],
  state: State,
): void {
  if (first === undefined) {
    if (otherwise !== undefined) follow(otherwise, state);
    return;
  }
  const onFailure: Branch = (own) => {
    followIf(rest, otherwise, own);
  };
  choose(follow(first.clause, state), (own) => follow(first.then, own), onFailure, state);
}

function followAndOr({ commands, operators }: AndOr, state: State): Status {
  let status: Status;
  for (const [n, command] of commands.entries()) {
    const operator = operators[n - 1];
    const isReached: Status = operator === undefined || (operator === '&&' ? status : negated(status));
    let own: Status;
    choose(isReached, (branch) => (own = follow(command, branch)), nothing, state);
    if (isReached === true) status = own;
    else if (isReached === undefined) status = undefined;
  }
  return status;
}

function followCase({ word, items }: Case, state: State): void {
  const value = expandWhole(word, state);
  const patternsOf = (item: Case['items'][number]): Text[] =>
    item.pattern.map((each) => expandWhole(each, state));
  const isPlain = ({ text, isKnown }: Text): boolean => isKnown && (text === '*' || !/[*?[(]/.test(text));
  const fallsThrough = items.some(({ terminator = ';;' }) => terminator !== ';;');
  if (value.isKnown && !fallsThrough && items.flatMap(patternsOf).every(isPlain)) {
    const taken = items.find((item) => patternsOf(item).some(({ text }) => [value.text, '*'].includes(text)));
    for (const item of items) follow(item.body, item === taken ? state : branchOf(state, 'never'));
  } else for (const { body } of items) followOneOf([(own) => follow(body, own), nothing], state);
}

function followFor({ name, wordlist, body }: For, state: State): void {
  for (const word of wordlist ?? []) followSubstitutions(word, state);
  const items = wordlist?.flatMap((word) => expandWord(word, state)) ?? state.variables.get('@');
  if (items?.every(({ isKnown }) => isKnown) !== true) {
    state.variables.delete(name.value);
    repeat((pass) => follow(body, pass), state);
    return;
  }
  const endPass = targetOf(state, 'continue');
  const endLoop = targetOf(state, 'break');
  for (const item of items) {
    if (state.jumps.get('break') === 'always') break;
    setVariable(state, name.value, [item]);
    follow(body, state);
    endPass();
  }
  endLoop();
}

function followWhile({ kind, clause, body }: While, state: State): void {
  const status = follow(clause, state);
  const isEntered = kind === 'while' ? status : negated(status);
  if (isEntered === false) follow(body, branchOf(state, 'never'));
  else repeat((pass) => follow(body, pass), state);
}

/** Follows the body of a loop that runs an unknown number of times. */
function repeat(body: Branch, state: State): void {
  const endPass = targetOf(state, 'continue');
  const endLoop = targetOf(state, 'break');
  // A first pass, which leaves no commands, forgets the variables that differ from one pass to the next.
  const { commands } = state.trace;
  const count = commands.length;
  followOneOf([body, nothing], state);
  commands.length = count;
  followOneOf([body, nothing], state);
  endPass();
  endLoop();
}

function followPipeline({ commands, prefixes }: Pipeline, state: State): Status {
  let { input } = state;
  let status: Status;
  for (const [n, node] of commands.entries()) {
    const isLast = n === commands.length - 1;
    const own = commands.length === 1 ? state : { ...branchOf(state, 'always'), input };
    if (!isLast) Object.assign(own, { isPiped: true, outputs: [] });
    const count = state.trace.commands.length;
    status = follow(node, own);
    const traced = state.trace.commands.slice(count);
    input = printedBy(traced.length === 1 && traced[0]?.runs === runsIn(state) ? traced[0] : undefined);
  }
  const negations = prefixes.filter(({ type }) => type === 'Negation').length;
  return negations % 2 === 0 ? status : negated(status);
}

/** Follows the commands in `$(...)` and `<(...)`. */
function followSubstitutions(node: SyntaxNode, state: State): void {
  forEachChild(node, (child) => {
    if (child.type === 'Script') {
      const own = { ...branchOf(state, 'always'), input: undefined, outputs: [], isPiped: true };
      followList(child.commands, own);
    } else followSubstitutions(child, child.type === 'Default' ? branchOf(state, 'maybe') : state);
  });
}

function followCommand(node: Command, state: State): Status {
  followSubstitutions(node, state);
  const command = expandCommand(node, state);
  if (declarations.includes(command.program)) declare(node, state);
  if (node.name === undefined)
    for (const each of node.prefix) if (each.type === 'Assignment') assign(each, state);
  const { input, outputs } = command;
  const inner = { ...state, input, outputs };
  const definitions = definitionsOf(command, state);
  if (definitions.length > 0) return call(definitions, command, inner);
  const script = state.calls.length < maxCallDepth ? innerScriptOf(command) : undefined;
  if (script !== undefined) {
    followInnerScript(script, command, inner);
    return undefined;
  }
  if (followHelper(command, inner)) return undefined;
  state.trace.commands.push(command);
  if (command.runs === 'never') return undefined;
  applyBuiltin(command, state);
  if (node.name?.value === 'exec' && command.words.length > 0) takeJump(state, 'exit');
  const isChange = changesCluster(command);
  state.trace.hasChanges ||= isChange || (input?.isHereDocument === true && outputs.length > 0);
  // The audit gives these commands to pcs and crmsh itself, and reports those that fail.
  if (isChange && ['pcs', 'crm'].includes(command.program)) return true;
  return statusOf(command);
}

/** Returns the definitions that may be in effect for the function that a command calls. */
function definitionsOf({ words }: ShellCommand, { trace, calls }: State): ShellFunction[] {
  const name = words[0]?.text ?? '';
  if (calls.includes(name) || calls.length >= maxCallDepth) return [];
  const all = (trace.functions.get(name) ?? []).filter(({ runs }) => runs !== 'never');
  const lastCertain = all.findLastIndex(({ runs }) => runs === 'always');
  return all.slice(Math.max(0, lastCertain));
}

function call(definitions: readonly ShellFunction[], command: ShellCommand, state: State): Status {
  const { variables, jumps } = state;
  const callOne = (definition: ShellFunction, caller: State): Status => {
    const { node, lineAt } = definition;
    definition.isCalled ||= command.runs !== 'never';
    const shadowed = new Map([['@', variables.get('@')]]);
    const own = { ...caller, runs: runsIn(caller), jumps: new Map<Jump, Runs>(), lineAt, shadowed };
    own.calls = [...state.calls, node.name.value];
    own.variables.set('@', command.words.slice(1));
    // `NAME=value function` sets the variable for this call only.
    for (const name of command.environment) {
      shadowed.set(name, variables.get(name));
      own.variables.delete(name);
    }
    const status = follow(node.body, own);
    for (const [name, value] of shadowed) restoreVariable(own.variables, name, value);
    const exits = own.jumps.get('exit');
    if (exits !== undefined) caller.jumps.set('exit', exits);
    return status;
  };
  const [only] = definitions;
  if (definitions.length === 1 && only?.runs === 'always' && jumps.size === 0) return callOne(only, state);
  for (const each of definitions) followOneOf([(own) => callOne(each, own), nothing], state);
  return undefined;
}

/** Follows the script that a command runs or sources. Returns false if there is none to follow. */
function followHelper(command: ShellCommand, state: State): boolean {
  const file = fileCallOf(command);
  const lines = file && state.trace.helperAt(file.path);
  if (file === undefined || lines === undefined) return false;
  const name = `(script at ${lines[0]?.line ?? 0})`;
  if (state.calls.includes(name)) return false;
  const own = stateInFile(file, state);
  const endFile = targetOf(own, 'return');
  followScript(lines, { ...own, calls: [...state.calls, name] });
  endFile();
  // The arguments of `source` hold only within that file.
  if (file.isSourced && file.given.length > 0) state.variables.delete('@');
  return true;
}

function followInnerScript({ lines, isInput }: InnerScript, { program }: ShellCommand, state: State): void {
  const calls = [...state.calls, `(${program})`];
  if (program === 'eval') followScript(lines, { ...state, calls });
  else {
    const own = branchOf(state, leastOf(runsIn(state), program === 'trap' ? 'maybe' : 'always'));
    if (program !== 'trap') own.variables.clear();
    own.isRemote ||= program === 'ssh';
    followScript(lines, { ...own, calls, shadowed: new Map(), input: isInput ? undefined : state.input });
  }
}
