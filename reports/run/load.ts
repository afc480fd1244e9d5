import { isInCall, throughputOf, type Application } from '../../lab/results/clients/applications.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { count } from '../../lab/util/text/counted.ts';
import { listed } from '../shared/figures.ts';

/** The throughput of the load on all clients together, in one period of a run. */
interface Throughput {
  /** The heading of its column: `before`, the name of a window, or `afterwards`. */
  heading: string;
  /** The period as part of a sentence. */
  when: string;
  kibPerSecond: number;
}

/** Returns the load of each client; none if the load did not run to the end. */
function loadsOf({ applications = [] }: RunRecord): Application[] {
  const loads = applications.filter(({ kind }) => kind !== 'own');
  return loads.some(({ isBack }) => isBack !== undefined) ? loads : [];
}

/** Returns the throughput before, in and after the windows, except where a client made too few calls. */
export function throughputsOf(record: RunRecord): Throughput[] {
  const { windows, faults } = record;
  const loads = loadsOf(record);
  if (loads.length === 0) return [];
  const firstMs = Math.min(faults[0]?.injectedMs ?? Infinity, windows[0]?.startMs ?? Infinity);
  const lastMs = windows.at(-1)?.endMs ?? Infinity;
  const periods = [
    { heading: 'before', when: 'before', startMs: 0, endMs: firstMs, isSteady: true },
    ...windows.map(({ name, startMs, endMs }) => ({
      heading: name,
      when: `during “${name}”`,
      startMs,
      endMs,
      isSteady: false,
    })),
    { heading: 'afterwards', when: 'afterwards', startMs: lastMs, endMs: Infinity, isSteady: true },
  ];
  return periods.flatMap((period) => {
    const rates = loads.map((load) => throughputOf(load, period, period.isSteady));
    const bytes = rates.reduce<number>((sum, rate) => sum + (rate ?? NaN), 0);
    if (Number.isNaN(bytes)) return [];
    return [{ heading: period.heading, when: period.when, kibPerSecond: Math.round(bytes / 1024) }];
  });
}

/** Names the clients on which the first fault hit a write of the load; empty without a load or a fault. */
export function midWriteSentence(record: RunRecord): string {
  const loads = loadsOf(record);
  const faultMs = record.faults[0]?.injectedMs ?? undefined;
  if (loads.length === 0 || faultMs === undefined) return '';
  const clients = loads.filter((load) => isInCall(load, faultMs)).map(({ client }) => client);
  if (clients.length === 0) return 'The load was not writing when the first fault was injected.';
  return `The load was writing on ${listed(clients)} when the first fault was injected.`;
}

/** Describes the load for a summary that has no tables. */
export function loadSentences(record: RunRecord): string[] {
  const rates = throughputsOf(record).map(({ kibPerSecond, when }) => `${count(kibPerSecond)} KiB/s ${when}`);
  const throughput = rates.length === 0 ? '' : `Together, the clients wrote ${listed(rates)}.`;
  return [throughput, midWriteSentence(record)].filter((each) => each !== '');
}
