import type { Check } from '../check.ts';

/** The cluster did not keep changing after the scenario, nor move the service when no writer could measure it. */
export const cameToRest: Check = {
  name: 'came-to-rest',
  judge({ events }) {
    const event = events.findLast(({ kind }) => kind === 'never-at-rest' || kind === 'moved-unmeasured');
    if (event === undefined) return { verdict: 'pass', message: 'the cluster came to rest' };
    return { verdict: event.kind === 'never-at-rest' ? 'fail' : 'unknown', message: event.text };
  },
};
