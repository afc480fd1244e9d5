import type { Check } from '../check.ts';
import { fencingsInReturn } from '../results/events/mutual-fencing.ts';

/** Fails if two servers have switched each other off, even if the service came back after their boot. */
export const noMutualFencing: Check = {
  name: 'no-mutual-fencing',
  harm: 'mutual-fencing',
  judge({ events }) {
    if (events.length === 0) return { verdict: 'unknown', message: 'no node was observed' };
    const [first] = fencingsInReturn(events);
    if (first === undefined) return { verdict: 'pass', message: 'no two servers fenced each other' };
    const { node = '', subject = '', action } = first;
    const afterwards = action === 'off' ? `, and ${subject} stayed off` : '';
    const servers = [node, subject].sort().join(' and ');
    return { verdict: 'fail', message: `the fencing race of ${servers} had no survivor${afterwards}` };
  },
};
