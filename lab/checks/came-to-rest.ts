import type { Check } from '../check.ts';

/**
 * Checks that the cluster settled after the scenario, and did not move the service while no writer was
 * running to measure the stall.
 */
export const cameToRest: Check = {
  name: 'came-to-rest',
  harm: 'never-at-rest',
  judge({ events }) {
    const event = events.findLast(({ kind }) => kind === 'never-at-rest' || kind === 'moved-unmeasured');
    if (event === undefined) return { verdict: 'pass', message: 'the cluster came to rest' };
    return { verdict: event.kind === 'never-at-rest' ? 'fail' : 'unknown', message: event.text };
  },
};
