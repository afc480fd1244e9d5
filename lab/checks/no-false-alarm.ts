import type { Check } from '../check.ts';
import { runOf, seesDetection } from '../explain/evidence/run.ts';

/**
 * Checks that no server was given up. The service may stay where it is although that has happened: a server
 * that wakes from a pause can be the first to fence.
 */
export const noFalseAlarm: Check = {
  name: 'no-false-alarm',
  judge(record) {
    const { events, faults } = record;
    const fromMs = faults[0]?.injectedMs;
    if (typeof fromMs !== 'number') return { verdict: 'unknown', message: 'no fault was injected' };
    const later = events.filter(({ atMs }) => atMs >= fromMs);
    const fenced = later.find(({ kind }) => kind === 'fenced' || kind === 'reset-itself');
    if (fenced !== undefined) {
      const what = fenced.kind === 'fenced' ? 'was fenced' : 'reset itself';
      return { verdict: 'fail', message: `${fenced.subject ?? 'a server'} was healthy, but ${what}` };
    }
    const alarm = later.find(({ kind }) => kind === 'peer-dead' || kind === 'became-master');
    if (alarm !== undefined)
      return { verdict: 'fail', message: `${alarm.node ?? 'a server'} declared its healthy peer dead` };
    if (!seesDetection(runOf(record)))
      return { verdict: 'unknown', message: 'lab cannot see whether a server was declared dead' };
    return { verdict: 'pass', message: 'no server was declared dead' };
  },
};
