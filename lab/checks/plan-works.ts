import type { Check } from '../check.ts';

/** Begins the message with which a rehearsal ends if the plan is at fault. */
export const planFailure = 'the plan does not work: ';

/** Fails if a script of the change plan has failed, or has left the cluster in another state than it should. */
export const planWorks: Check = {
  name: 'plan-works',
  judge({ events }) {
    const ending = events.find(({ kind }) => kind === 'not-recovered')?.text;
    if (ending === undefined)
      return { verdict: 'pass', message: 'the files and the running settings are as intended' };
    return ending.startsWith(planFailure)
      ? { verdict: 'fail', message: ending.slice(planFailure.length) }
      : { verdict: 'unknown', message: `the rehearsal ended early: ${ending}` };
  },
};
