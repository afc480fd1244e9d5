import type { WriterData } from '../../probe.ts';
import { longestStall } from '../../results/clients/stall.ts';
import { highest } from '../../results/figures.ts';
import type { Window } from '../../results/record.ts';
import { round } from '../observe/journal.ts';

/** A client of an additional service has a budget of its own. */
type Writer = Pick<WriterData, 'client' | 'samples' | 'intervalMs'> & {
  budget?: Window['budget'] | undefined;
};

/** Returns a window with the longest stall of each client, without phases. */
export function measureWindow(
  { name, title, startMs, endMs, without }: Pick<Window, 'name' | 'title' | 'startMs' | 'endMs' | 'without'>,
  writers: readonly Writer[],
  budget: Window['budget'],
): Window {
  const stalls = writers.flatMap(({ client, samples, intervalMs, budget: own }): Window['stalls'] => {
    if (client === without) return [];
    const stall = longestStall(samples, intervalMs, { fromMs: startMs, toMs: endMs });
    return stall === undefined ? [] : [roundedStall({ client, ...stall, ...(own && { budget: own }) })];
  });
  const firstServiceStalls = stalls.filter((stall) => stall.budget === undefined);
  const worst = highest(firstServiceStalls, ({ seconds }) => seconds);
  return {
    name,
    title,
    startMs,
    endMs,
    stalls,
    ...(without !== undefined && { without }),
    worst: worst?.client ?? null,
    stallSeconds: worst?.seconds ?? null,
    phases: [],
    budget,
    prediction: null,
  };
}

function roundedStall(stall: Window['stalls'][number]): Window['stalls'][number] {
  const { seconds, startMs, endMs } = stall;
  return { ...stall, seconds: round(seconds * 1000) / 1000, startMs: round(startMs), endMs: round(endMs) };
}
