import type { Scenario } from './scenario.ts';

/** All that the scenarios of a rehearsal need, as plain data that a worker can be sent. */
export interface RehearsedPlan {
  /** The texts of apply.sh and undo.sh, by their names. */
  scripts: Record<'apply.sh' | 'undo.sh', string>;
  stages: { number: number; restartsService: boolean }[];
  /** Each server's name in the lab, and in the scripts. */
  servers: { node: string; host: string }[];
  /** Prints the files and the running settings of a server. */
  stateCommand: string;
  /** For each node, the lines that the patch adds (+) and removes (-); null if the twin skips some steps. */
  expected: Record<string, string[]> | null;
}

/** The plan from which each scenario of a rehearsal was made. */
export const rehearsedPlans = new WeakMap<Scenario, RehearsedPlan>();

/** Returns the name of the window in which a stage is made or undone. */
export const stageWindow = (number: number): string => `stage-${number}`;
