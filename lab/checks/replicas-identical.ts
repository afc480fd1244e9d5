import type { Check } from '../check.ts';

/** Checks that all replicas have the same blocks at the end of the run. */
export const replicasIdentical: Check = {
  name: 'replicas-identical',
  harm: 'replicas-differ',
  judge({ final, events }) {
    const replicas = final?.replicas ?? null;
    if (replicas === null) {
      const reason = events.find(({ kind }) => kind === 'replicas-not-compared')?.text;
      const why = reason === undefined ? '' : `: ${reason}`;
      return { verdict: 'unknown', message: `the replicas were not compared${why}` };
    }
    return {
      verdict: replicas.identical ? 'pass' : 'fail',
      message: `${replicas.identical ? 'the replicas are identical' : 'the replicas differ'} (${replicas.method}): ${replicas.found}`,
    };
  },
};
