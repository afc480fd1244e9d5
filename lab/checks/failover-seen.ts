import type { Check } from '../check.ts';
import { gapsOfRun } from '../results/clients/stalls-outside-windows.ts';
import { confirmedTakeovers, sameServerClause } from '../results/clients/who-answered.ts';
import type { RunRecord } from '../results/record.ts';

/** A measurement without a failover must not pass for a failover that went well. */
export const failoverSeen: Check = {
  name: 'failover-seen',
  judge(record) {
    const [takeover] = confirmedTakeovers(record);
    if (takeover !== undefined) return { verdict: 'pass', message: `${takeover.to} took over` };
    const gaps = gapsOfRun(record);
    // If the outage has not ended, no server has answered after it.
    const sameServer = gaps.some(({ open }) => open) ? undefined : sameServerClause(record);
    if (sameServer !== undefined)
      return { verdict: 'unknown', message: `no failover was tested: ${sameServer}` };
    if (hasFailures(record) || gaps.length > 0)
      return { verdict: 'pass', message: 'the clients were interrupted, but no takeover was confirmed' };
    return {
      verdict: 'unknown',
      message:
        'no client was interrupted and no takeover was seen, so lab cannot know whether a failover happened',
    };
  },
};

/** Returns true if a write or a call has failed after the measurement began. */
function hasFailures({ clients, applications = [], windows }: RunRecord): boolean {
  const beganMs = windows[0]?.startMs ?? Infinity;
  return [...clients, ...applications].some(({ samples: { error, endMs } }) =>
    error.some((name, n) => name !== null && (endMs[n] ?? 0) >= beganMs),
  );
}
