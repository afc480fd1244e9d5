import type { Check } from '../check.ts';
import { isInCall, throughputOf } from '../results/clients/applications.ts';
import { count } from '../util/text/counted.ts';
import { judgeCalls } from './parts/judge-calls.ts';

/**
 * Checks that no call of the background load failed, except for lack of space on a disk that the scenario
 * filled. The message includes the throughput.
 */
export const loadWorks: Check = {
  name: 'load-works',
  judge(record) {
    const { applications = [], windows, faults } = record;
    const loads = applications.filter(({ kind }) => kind !== 'own');
    const faultMs = faults[0]?.injectedMs ?? undefined;
    const rate = (startMs: number, endMs: number, isSteady: boolean, when: string): string[] => {
      const each = loads.map((load) => throughputOf(load, { startMs, endMs }, isSteady));
      const kib = each.reduce<number>((sum, bytes) => sum + (bytes ?? NaN), 0) / 1024;
      return Number.isNaN(kib) ? [] : [`${count(Math.round(kib))} KiB/s ${when}`];
    };
    const rates = [
      ...rate(0, Math.min(faultMs ?? Infinity, windows[0]?.startMs ?? Infinity), true, 'before'),
      ...windows.flatMap(({ name, startMs, endMs }) => rate(startMs, endMs, false, `during “${name}”`)),
      ...rate(windows.at(-1)?.endMs ?? Infinity, Infinity, true, 'afterwards'),
    ];
    const writing = loads.filter((load) => isInCall(load, faultMs ?? -1)).map(({ client }) => client);
    const extraFacts = rates.length === 0 ? [] : [`together the clients wrote ${rates.join(', ')}`];
    if (faultMs !== undefined)
      extraFacts.push(`writing when the first fault was injected: ${writing.join(', ') || 'no client'}`);
    const outputs = loads.flatMap(({ failures }) => failures.map(({ output }) => output));
    const mayFail =
      faults.some(({ name }) => name === 'disk-full') && outputs.every((text) => /No space left/.test(text));
    return judgeCalls('the load', loads, record, { mayFail, problems: [], extraFacts });
  },
};
