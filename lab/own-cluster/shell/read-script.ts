import { textsOf, type NumberedLine, type Runs, type ShellCommand } from '../model/shell-command.ts';
import { follow, followScript } from './follow.ts';
import { branchOf, type State, type Trace } from './state.ts';
import { newVariables } from './variables.ts';

export interface Script {
  /** In the order in which they would run. Those of functions that nothing calls come last. */
  commands: ShellCommand[];
  /** The places that lab could not follow, with the reason. */
  gaps: Trace['gaps'];
}

/** Ends the work on scripts whose loops and calls multiply. */
const maxSteps = 50_000;

/**
 * Returns the commands of a shell script, and whether each of them runs. Nothing is executed.
 * @param runs whether the script itself runs
 */
export function readScript(text: string, runs: Runs = 'always'): Script {
  const lines = text.split('\n').map((each, n) => ({ text: each, line: n + 1 }));
  return readLines(lines, runs, () => undefined);
}

export function readLines(lines: readonly NumberedLine[], runs: Runs, helperAt: Trace['helperAt']): Script {
  const trace: Trace = {
    commands: [],
    functions: new Map(),
    gaps: [],
    hasChanges: false,
    stepsLeft: maxSteps,
    helperAt,
  };
  const state: State = {
    trace,
    runs,
    variables: newVariables(),
    lineAt: () => 1,
    jumps: new Map(),
    shadowed: new Map(),
    calls: [],
    input: undefined,
    outputs: [],
    isPiped: false,
    isRemote: false,
    uncalledFunction: undefined,
  };
  followScript(lines, branchOf(state, 'always'));
  followUncalledFunctions(state);
  if (trace.stepsLeft < 0) trace.gaps.push({ text: 'This script has too many steps to follow', line: 1 });
  return { commands: trace.commands, gaps: trace.gaps };
}

function followUncalledFunctions(state: State): void {
  const { commands, functions } = state.trace;
  const reachable = commands.filter(({ runs }) => runs !== 'never');
  // A command such as "$1" can call any function, and a program such as xargs can call one that it is given.
  const hasUnknownProgram = reachable.some(
    ({ words }) => words[0]?.isKnown === false && /[$`]/.test(words[0].text.replace(/.*\//, '')),
  );
  const named = new Set(
    reachable.flatMap(({ program, words }) =>
      ['echo', 'printf'].includes(program) ? [] : textsOf(words.slice(1)),
    ),
  );
  for (const [name, definitions] of functions)
    for (const { node, lineAt, isCalled } of definitions) {
      const mayBeCalled = hasUnknownProgram || named.has(name);
      if (isCalled) continue;
      const own = branchOf(state, mayBeCalled ? 'maybe' : 'never');
      follow(node.body, { ...own, lineAt, calls: [name], uncalledFunction: mayBeCalled ? undefined : name });
    }
}
