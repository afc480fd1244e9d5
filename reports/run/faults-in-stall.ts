import type { RunRecord, Window } from '../../lab/results/record.ts';
import { eventsOf } from '../../lab/state/history.ts';
import { failedMonitorsOf, incidentsOf } from '../../lab/state/incidents.ts';

export interface FaultInStall {
  /** Since the beginning of the stall; 0 for what came before. */
  afterMs: number;
  text: string;
}

const inWords: Readonly<Partial<Record<string, readonly [injected: string, healed?: string]>>> = {
  'power-off': ['loses power', 'has power again'],
  halt: ['is halted', 'is switched on again'],
  reset: ['is reset'],
  reboot: ['reboots'],
  freeze: ['freezes', 'resumes'],
};

/**
 * Returns what the scenario did in a window until the end of its longest stall, and what went wrong then. Nothing if that is only the fault which
 * its title names.
 */
export function faultsInStall(window: Window, record: Pick<RunRecord, 'events' | 'faults'>): FaultInStall[] {
  const stall = window.stalls.find(({ client }) => client === window.worst);
  if (stall === undefined) return [];
  const all = eventsOf(record)
    .filter(({ atMs }) => atMs >= window.startMs && atMs < stall.endMs)
    .flatMap(({ kind, node = '', subject = '', text, atMs }) => {
      const afterMs = Math.max(0, atMs - stall.startMs);
      if (kind === 'order') return [{ afterMs, text: text.split(': ')[0] ?? text }];
      if (kind !== 'fault-injected' && kind !== 'fault-lifted') return [];
      const known = Object.hasOwn(inWords, subject) ? inWords[subject] : undefined;
      const words = known?.[kind === 'fault-injected' ? 0 : 1];
      // A server that the cluster has fenced needs no healing.
      if (known !== undefined && (words === undefined || / fenced /.test(text))) return [];
      return [
        {
          afterMs,
          text: words === undefined ? text.replace(/^(.*) ends$/, 'healed: $1') : `${node} ${words}`,
        },
      ];
    });
  const incidents = [...failedMonitorsOf(record), ...incidentsOf(record)]
    .filter(({ atMs }) => atMs >= stall.startMs && atMs < stall.endMs)
    .map(({ atMs, text }) => ({ afterMs: atMs - stall.startMs, text }));
  const both = [...all, ...incidents].sort((a, b) => a.afterMs - b.afterMs);
  return all.length > 1 || incidents.length > 0 ? both.slice(0, 12) : [];
}
