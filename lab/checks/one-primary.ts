import type { Check } from '../check.ts';
import { databasesOf } from '../results/clients/who-answered.ts';

/** Checks that the hosts of a real database form one cluster at the end. */
export const onePrimary: Check = {
  name: 'one-primary',
  harm: 'two-active',
  judge(record) {
    const databases = databasesOf(record).filter(({ hosts }) => hosts.length > 1);
    const split = databases
      .map(({ separatePrimaries }) => separatePrimaries ?? [])
      .find((each) => each.length > 0);
    if (split !== undefined)
      return {
        verdict: 'fail',
        message: `${split.join(' and ')} were writable primaries at the end, and did not replicate from each other: that is a split brain`,
      };
    if (databases.length === 0 || databases.some(({ separatePrimaries }) => separatePrimaries === null))
      return { verdict: 'unknown', message: 'lab could not ask the hosts for their roles at the end' };
    const refusing = databases
      .flatMap(({ hosts }) => hosts)
      .find(({ refusedLogin }) => refusedLogin === true);
    if (refusing !== undefined)
      return {
        verdict: 'unknown',
        message: `${refusing.host} refused the login at the end, so it is not down, and may be a second primary`,
      };
    return { verdict: 'pass', message: 'no second primary answered at the end' };
  },
};
