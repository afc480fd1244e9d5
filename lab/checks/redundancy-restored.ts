import type { Check } from '../check.ts';
import { problemsOf, toleratedProblemsOf } from '../results/cluster/health.ts';

/**
 * Checks that the cluster is healthy again at the end of the run, so that it would survive the next fault.
 */
export const redundancyRestored: Check = {
  name: 'redundancy-restored',
  harm: 'needs-operator',
  judge({ final }) {
    if (final === null || final.health.length === 0)
      return { verdict: 'unknown', message: 'the health of the cluster was not checked at the end' };
    const problems = problemsOf(final.health);
    const tolerated = toleratedProblemsOf(final.health).join('; ');
    if (problems.length === 0)
      return {
        verdict: 'pass',
        message: `the cluster is healthy again (${final.health.length} conditions)${tolerated && `, but ${tolerated}`}`,
      };
    return { verdict: 'fail', message: `the cluster is not healthy: ${problems.join('; ')}` };
  },
};
