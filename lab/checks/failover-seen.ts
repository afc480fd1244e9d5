import type { Check } from '../check.ts';
import { gapsOfRun } from '../results/clients/stalls-outside-windows.ts';
import type { RunRecord } from '../results/record.ts';

/** The statuses with which a shell says that it could not run a program. */
const notRun = [126, 127];

/** A measurement in which nothing happened must not pass for a failover that went well. */
export const failoverSeen: Check = {
  name: 'failover-seen',
  judge(record) {
    const { takeovers: [takeover] = [], command } = record.measurement ?? {};
    if (takeover !== undefined) return { verdict: 'pass', message: `${takeover.to} took over` };
    const consequence = 'so lab cannot know whether a failover happened';
    if (notRun.includes(command?.status ?? 0))
      return { verdict: 'unknown', message: `your command could not be run, ${consequence}` };
    if (hasFailures(record) || gapsOfRun(record).length > 0)
      return { verdict: 'pass', message: 'the clients were interrupted' };
    return {
      verdict: 'unknown',
      message: `no client was interrupted and no takeover was seen, ${consequence}`,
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
