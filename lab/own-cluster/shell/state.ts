import type { Function as FunctionDefinition } from 'unbash';
import {
  leastOf,
  type Input,
  type NumberedLine,
  type OutputFile,
  type Runs,
  type ShellCommand,
  type Text,
} from '../model/shell-command.ts';
import type { Scope } from './expand.ts';
import { joinVariables, newVariables, restoreVariable } from './variables.ts';

export type Jump = 'exit' | 'return' | 'break' | 'continue';

/** The exit status of a command: true for success, and undefined if it is unknown. */
export type Status = boolean | undefined;

export interface ShellFunction {
  node: FunctionDefinition;
  lineAt: Scope['lineAt'];
  /** Whether the script runs the definition. */
  runs: Runs;
  isCalled: boolean;
}

/** What is collected while a script is followed. */
export interface Trace {
  commands: ShellCommand[];
  /** The definitions of each name, in the order in which they were found. */
  functions: Map<string, ShellFunction[]>;
  /** The places that lab could not follow, with the reason. */
  gaps: { text: string; line: number }[];
  /** True once a command has changed the configuration. */
  hasChanges: boolean;
  stepsLeft: number;
  /**
   * Returns the lines of another script that a command runs or sources; undefined if it is not to be
   * followed.
   */
  helperAt: (path: Text) => NumberedLine[] | undefined;
}

/** Where in a script a command is, and what is known there. A branch gets its own copy (see `branchOf`). */
export interface State extends Scope {
  trace: Trace;
  /** What the enclosing conditions say about the command. */
  runs: Runs;
  /** The jumps that were taken, or may have been taken, and have not yet reached their target. */
  jumps: Map<Jump, Runs>;
  /** The values from before the call, for the local variables of the current function. */
  shadowed: Map<string, Text[] | undefined>;
  /** The functions that are being called, the outermost first. */
  calls: readonly string[];
  input: Input | undefined;
  outputs: OutputFile[];
  isPiped: boolean;
  isRemote: boolean;
  uncalledFunction: string | undefined;
}

export function runsIn({ runs, jumps }: State): Runs {
  const afterJumps = [...jumps.values()].map((taken) => (taken === 'always' ? 'never' : 'maybe'));
  return leastOf(runs, ...afterJumps);
}

export function define(node: FunctionDefinition, state: State): void {
  const { functions } = state.trace;
  const definitions = functions.getOrInsert(node.name.value, []);
  definitions.push({ node, lineAt: state.lineAt, runs: runsIn(state), isCalled: false });
}

/** Takes a jump, unless an earlier one may have led elsewhere. */
export function takeJump({ jumps }: State, jump: Jump): void {
  const isOnlyJump = [...jumps.keys()].every((earlier) => earlier === jump);
  jumps.set(jump, isOnlyJump ? 'always' : 'maybe');
}

/** Returns a function to call at the target of a jump. It keeps a jump of that kind in an enclosing loop. */
export function targetOf({ jumps }: State, jump: Jump): () => void {
  const outer = jumps.get(jump);
  return () => {
    if (outer === undefined) jumps.delete(jump);
    else jumps.set(jump, outer);
  };
}

/** Returns a copy of the state, whose changes do not affect the original. */
export function branchOf(state: State, runs: Runs): State {
  const variables = newVariables(state.variables);
  return { ...state, runs: leastOf(state.runs, runs), variables, jumps: new Map(state.jumps) };
}

/**
 * Continues after branches of which exactly one was taken. A variable stays known if all agree on its value.
 */
export function joinBranches(state: State, branches: readonly [State, ...State[]]): void {
  const jumps = new Set(branches.flatMap((branch) => [...branch.jumps.keys()]));
  for (const jump of jumps) {
    const isCertain = branches.every((branch) => branch.jumps.get(jump) === 'always');
    state.jumps.set(jump, isCertain ? 'always' : 'maybe');
  }
  joinVariables(
    state.variables,
    branches.map(({ variables }) => variables),
  );
}

export function setVariable({ variables, jumps }: State, name: string, value: Text[] | undefined): void {
  // After `return` or `break`, the script continues, perhaps without having made this assignment.
  const mayBeSkipped = [...jumps.keys()].some((jump) => jump !== 'exit');
  const isKnown = value?.every((each) => each.isKnown) === true && !mayBeSkipped;
  restoreVariable(variables, name, isKnown ? value : undefined);
}
