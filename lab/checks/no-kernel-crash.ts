import type { Check } from '../check.ts';

/** Fails if any kernel had an oops or a panic, even if the cluster survived it. */
export const noKernelCrash: Check = {
  name: 'no-kernel-crash',
  harm: 'kernel-crash',
  judge({ events }) {
    if (events.length === 0) return { verdict: 'unknown', message: 'no node was observed' };
    const crashes = events.filter(({ kind }) => kind === 'kernel-crashed');
    const first = crashes.filter((crash) => crash === crashes.find(({ node }) => node === crash.node));
    if (first.length === 0) return { verdict: 'pass', message: 'no kernel reported an oops or a panic' };
    const message = first
      .map(({ node = '<node>', text }) => `${text} (nodes/${node}/console.log)`)
      .join('; ');
    return { verdict: 'fail', message };
  },
};
