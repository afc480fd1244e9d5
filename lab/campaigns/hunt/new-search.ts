import { randomInt } from 'node:crypto';
import type { Hunt } from '../../results/hunts/hunt.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import { actionsFor } from './actions.ts';

/**
 * Tries run in parallel, so a hunt chooses the next one before the latest results are in. `lag` says how far
 * behind it is: with a lag of 4, try 10 is chosen from the results of tries 1 to 6. The minimum makes the
 * hunt the same with 1, 2, 3 or 4 jobs.
 */
const minimumLag = 4;

/** Returns the defaults of a hunt that has not tried anything yet. */
export function newSearch(spec: LabSpec, jobs: number): Omit<Hunt, 'stack' | 'name' | 'set' | 'cluster'> {
  return {
    schema: 1,
    seed: randomInt(2 ** 32),
    actions: possibleActions(spec),
    lag: Math.max(minimumLag, jobs),
    suspects: [],
    shard: { index: 1, of: 1 },
    limit: { seconds: 3600 },
    seconds: 0,
    isComplete: false,
    tries: [],
    findings: [],
    runs: {},
  };
}

export function possibleActions({ stack, settings }: LabSpec): string[] {
  return actionsFor(stack.faultTargets(settings));
}
