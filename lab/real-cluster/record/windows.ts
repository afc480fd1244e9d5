import type { WriterData } from '../../probe.ts';
import { withoutBriefSuccesses } from '../../results/clients/recovery.ts';
import { toleratedSeconds } from '../../results/clients/stalls-outside-windows.ts';
import type { Period } from '../../results/events/timeline.ts';
import { noLimitTerm, type SeenTakeover } from '../../results/measurement.ts';
import type { Window } from '../../results/record.ts';
import { measureWindow } from '../../run/record/measure-window.ts';
import { maxStallBudget } from '../../run/record/window-budget.ts';
import { longestMeasurementMs } from '../when-to-end.ts';
import { takeoverSlackMs } from './takeovers.ts';
import type { ScenarioWindow } from './observations.ts';

/** A report has a column for each window. Further outages share a window with their neighbours. */
const maxWindows = 6;
/** A writer that has been silent for this long, beyond its interval, is blocked. */
const blockedMs = 1000;

const acknowledgedMsOf = ({ samples, intervalMs }: WriterData): number[] =>
  withoutBriefSuccesses(samples, intervalMs)
    .filter(({ error }) => error === null)
    .map(({ endMs }) => endMs);

/**
 * Returns the time that was measured. It ends before the last writes, so that one in flight is not taken for
 * a stall.
 */
export function measuredPeriod(data: readonly WriterData[], beganMs: number, stoppedMs: number): Period {
  const lastOfWorking = data.flatMap((writer) => {
    const lastMs = acknowledgedMsOf(writer).at(-1) ?? -Infinity;
    return stoppedMs - lastMs < writer.intervalMs + blockedMs ? lastMs : [];
  });
  return { startMs: beganMs, endMs: Math.max(beganMs, Math.min(stoppedMs, ...lastOfWorking)) };
}

/** Returns the times in which at least one client was blocked, in order. */
export function outagesIn(data: readonly WriterData[], measured: Period): Period[] {
  const gaps = data.flatMap((writer) => {
    const times = [...acknowledgedMsOf(writer).filter((ms) => ms <= measured.endMs), measured.endMs];
    return times.flatMap((endMs, n) => {
      const startMs = (times[n - 1] ?? endMs) + writer.intervalMs;
      return endMs - startMs >= blockedMs && endMs > measured.startMs ? { startMs, endMs } : [];
    });
  });
  const outages: Period[] = [];
  for (const gap of gaps.sort((a, b) => a.startMs - b.startMs)) {
    const last = outages.at(-1);
    // Two stalls with only a few writes between them cannot be told apart by a border between windows.
    if (last !== undefined && gap.startMs < last.endMs + blockedMs)
      last.endMs = Math.max(last.endMs, gap.endMs);
    else outages.push({ ...gap });
  }
  return outages;
}

/**
 * A scenario opens a window for each thing that it does. Here lab does not know what the operator does, so
 * each notable outage gets a window. Together they cover the whole measurement.
 */
export function windowsOf(
  data: readonly WriterData[],
  measured: Period,
  takeovers: readonly SeenTakeover[],
  maxStallSeconds: number | undefined,
): Window[] {
  const takeoverIn = ({ startMs, endMs }: Period): SeenTakeover | undefined =>
    takeovers.find(({ atMs }) => atMs > startMs - takeoverSlackMs && atMs < endMs + takeoverSlackMs);
  const lengthOf = ({ startMs, endMs }: Period): number => endMs - startMs;
  const longestFirst = outagesIn(data, measured).sort((a, b) => lengthOf(b) - lengthOf(a));
  const isNotable = (outage: Period): boolean =>
    outage === longestFirst[0] ||
    lengthOf(outage) > 1000 * toleratedSeconds ||
    takeoverIn(outage) !== undefined;
  const notable = longestFirst
    .filter(isNotable)
    .slice(0, maxWindows)
    .sort((a, b) => a.startMs - b.startMs);
  const outages = notable.length > 0 ? notable : [measured];
  const borderBefore = (n: number): number => {
    const previous = outages[n - 1];
    const next = outages[n];
    if (previous === undefined) return measured.startMs;
    return next === undefined ? measured.endMs : Math.round((previous.endMs + next.startMs) / 2);
  };
  const names = namesOf(outages.map(takeoverIn));
  const writers = data.map(withSteadySamples);
  return outages.map((outage, n) => {
    const label = { name: names[n] ?? '', title: titleOf(takeoverIn(outage)) };
    const period = { startMs: borderBefore(n), endMs: borderBefore(n + 1) };
    return measureWindow({ ...label, ...period }, writers, budgetOf(maxStallSeconds));
  });
}

/** Returns the windows of a scenario on a Vagrant project. */
export function windowsOfScenario(
  data: readonly WriterData[],
  measured: Period,
  opened: readonly ScenarioWindow[],
  maxStallSeconds: number | undefined,
): Window[] {
  const writers = data.map(withSteadySamples);
  return opened.map((window, n) => {
    const endMs = opened[n + 1]?.startMs ?? Math.max(window.startMs, measured.endMs);
    return measureWindow({ ...window, endMs }, writers, budgetOf(maxStallSeconds));
  });
}

function withSteadySamples(writer: WriterData): WriterData {
  return { ...writer, samples: withoutBriefSuccesses(writer.samples, writer.intervalMs) };
}

/** An outage is only called a failover if lab has seen one. The names are those of a lab's scenarios. */
function namesOf(takeovers: readonly (SeenTakeover | undefined)[]): string[] {
  const first = takeovers.find((each) => each !== undefined);
  const kinds = takeovers.map((each) => {
    if (each === undefined) return 'stall';
    return each.to === first?.from ? 'failback' : 'failover';
  });
  return kinds.map((kind, n) => {
    const number = kinds.slice(0, n + 1).filter((each) => each === kind).length;
    return number === 1 ? kind : `${kind} ${number}`;
  });
}

const titleOf = (takeover: SeenTakeover | undefined): string =>
  takeover === undefined ? 'no takeover was seen' : `${takeover.to} takes over`;

function budgetOf(maxStallSeconds: number | undefined): Window['budget'] {
  if (maxStallSeconds !== undefined) return maxStallBudget(maxStallSeconds);
  const seconds = longestMeasurementMs / 1000;
  return { seconds, terms: [{ name: noLimitTerm, seconds, from: 'the longest measurement' }] };
}
