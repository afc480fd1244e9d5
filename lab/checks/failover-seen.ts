import type { Check } from '../check.ts';
import { gapsOfRun } from '../results/clients/stalls-outside-windows.ts';

/** A measurement in which nothing happened must not pass for a failover that went well. */
export const failoverSeen: Check = {
  name: 'failover-seen',
  judge(record) {
    const [takeover] = record.measurement?.takeovers ?? [];
    if (takeover !== undefined) return { verdict: 'pass', message: `${takeover.to} took over` };
    const hasErrors = record.clients.some(({ errors }) => Object.keys(errors).length > 0);
    if (hasErrors || gapsOfRun(record).length > 0)
      return { verdict: 'pass', message: 'the clients were interrupted' };
    return {
      verdict: 'unknown',
      message:
        'no client was interrupted and no takeover was seen, so lab cannot know whether a failover happened',
    };
  },
};
