import type { Check } from '../check.ts';
import { movesOf } from '../results/cluster/overlaps.ts';
import { unseenRoles } from './parts/unseen-roles.ts';

/**
 * Checks that no other server took over. The final state cannot show that, because a failback may have undone
 * the takeover.
 */
export const serviceStays: Check = {
  name: 'service-stays',
  harm: 'needless-takeover',
  judge(record) {
    const periods = record.tenures.filter(({ of }) => of === 'address' || of === 'replica');
    if (periods.length === 0) return { verdict: 'unknown', message: 'no active server was seen' };
    const [move] = movesOf(periods);
    if (move === undefined)
      return unseenRoles(record) ?? { verdict: 'pass', message: 'no other server took over' };
    const message = `the service should have stayed on ${move.from.node}, but ${move.to.node} took over`;
    return { verdict: 'fail', message };
  },
};
