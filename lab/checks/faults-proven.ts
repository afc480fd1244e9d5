import { combineJudgements, type Check, type Judgement } from '../check.ts';
import type { FaultResult } from '../results/record.ts';

/**
 * Checks that every fault took effect and was healed. Without evidence of an effect, the verdict is
 * `unknown`.
 */
export const faultsProven: Check = {
  name: 'faults-proven',
  judge({ faults }) {
    if (faults.length === 0) return { verdict: 'unknown', message: 'no fault was injected' };
    return combineJudgements(faults.map(judgeFault));
  },
};

function judgeFault(fault: FaultResult): Judgement {
  const what = `${fault.name} on ${fault.node}`;
  if (fault.injectedAt === null) return { verdict: 'unknown', message: `${what} was never injected` };
  if (fault.healedAt === null) return { verdict: 'fail', message: `${what} was not healed` };
  if (fault.provenAt === null || fault.proof.length === 0)
    return { verdict: 'unknown', message: `there is no evidence that ${what} took effect` };
  return { verdict: 'pass', message: `${what}: ${fault.proof.join('; ')}` };
}
