import type { Check } from '../check.ts';
import { gapsOfRun } from '../results/clients/stalls-outside-windows.ts';
import { inSeconds } from '../results/figures.ts';

/** Fails a measurement whose last outage never ended, however short it was until then. */
export const clientsResume: Check = {
  name: 'clients-resume',
  harm: 'no-service',
  judge(record) {
    if (record.clients.length === 0) return { verdict: 'unknown', message: 'no client was measured' };
    const blocked = gapsOfRun(record).filter(({ open }) => open);
    if (blocked.length === 0) return { verdict: 'pass', message: 'every client was working at the end' };
    const clauses = blocked.map(({ client, seconds }) => `${client} after ${inSeconds(1000 * seconds)}`);
    return {
      verdict: 'fail',
      message: `the measurement ended before clients had recovered: ${clauses.join(', ')}`,
    };
  },
};
