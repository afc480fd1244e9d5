import type { RunRecord, Window } from '../record.ts';
import { gapsOfRun, type Gap } from './stalls-outside-windows.ts';
import type { TimelineEvent } from '../events/timeline.ts';

/** The two windows of a scenario in YAML: the steps with the wait after them, and lab's repair. */
export const faultsWindow = 'faults';
export const repairWindow = 'repair';

/** Clients count as blocked after this long without an acknowledgement. */
export const blockedMs = 10_000;

/** A report asks for the stalls of one record many times. */
const cache = new WeakMap<RunRecord, Gap[]>();

/**
 * Returns when the steps ended, which is marked by an event with the label (`shows`) `rest`; undefined if
 * there is none.
 */
export function stepsEndedMs({ events }: Pick<RunRecord, 'events'>): number | undefined {
  return events.find(({ shows }) => shows === 'rest')?.atMs;
}

/**
 * Returns when lab stepped in: when it first repaired something after the scenario's last step, or after a
 * scenario that ended early. Undefined if it repaired nothing.
 */
export function finalRepairMs(record: RunRecord): number | undefined {
  const { events, faults } = record;
  const end = endOfScenario(record);
  if (end === undefined) return undefined;
  // Go by the order of the events, because the last step may have the same time as the end.
  const first = events.slice(events.indexOf(end)).find(isRepair);
  if (first !== undefined) return begunMsOf(first, events);
  // After a run has been aborted, faults are healed in a hurry, without events.
  const abortedMs = events.find(({ kind }) => kind === 'broken')?.atMs ?? Infinity;
  return faults.some(({ healedMs }) => healedMs !== null && healedMs >= abortedMs) ? abortedMs : undefined;
}

/**
 * Returns the stalls that had lasted for a while when lab stepped in, each cut off at that moment. The
 * longest comes first.
 */
export function stallsUntilRepair(record: RunRecord): Gap[] {
  return cache.getOrInsertComputed(record, () => findStallsUntilRepair(record));
}

function findStallsUntilRepair(record: RunRecord): Gap[] {
  const repairMs = finalRepairMs(record);
  if (repairMs === undefined) return [];
  const lastWindow = record.windows.findLast(({ startMs }) => startMs <= repairMs);
  return gapsOfRun(record)
    .filter(({ client }) => client !== lastWindow?.without)
    .filter(({ startMs, endMs, open }) => startMs <= repairMs - blockedMs && (open || endMs > repairMs))
    .map((gap) => ({
      ...gap,
      endMs: repairMs,
      seconds: Math.round(repairMs - gap.startMs) / 1000,
      open: true,
    }))
    .sort((a, b) => b.seconds - a.seconds);
}

/** If lab stepped in during this stall of a client, returns how long the stall had lasted by then. */
export function secondsUntilRepair(
  record: RunRecord,
  { client, startMs }: Pick<Gap, 'client' | 'startMs'>,
): number | undefined {
  const isSameStall = (gap: Gap): boolean => gap.client === client && Math.abs(gap.startMs - startMs) < 1;
  return stallsUntilRepair(record).find(isSameStall)?.seconds;
}

/**
 * Returns the record with each stall cut off where lab stepped in, and marked as open. Use it to show the
 * lengths of stalls, because the rest of such a stall says nothing about the cluster. The phases are not cut.
 */
export function withStallsUntilRepair(record: RunRecord): RunRecord {
  if (stallsUntilRepair(record).length === 0) return record;
  const cut = (stall: Window['stalls'][number]): Window['stalls'][number] => {
    const seconds = secondsUntilRepair(record, stall);
    if (seconds === undefined || seconds > stall.seconds) return stall;
    return { ...stall, seconds, endMs: stall.startMs + 1000 * seconds, open: true };
  };
  const windows = record.windows.map((window) => {
    const stalls = window.stalls.map(cut);
    const worst = stalls.find(({ client }) => client === window.worst);
    return { ...window, stalls, stallSeconds: worst?.seconds ?? window.stallSeconds };
  });
  return { ...record, windows };
}

/**
 * Returns the event that follows the last step of a scenario in YAML, or with which any scenario ended early.
 */
function endOfScenario({ windows, events }: RunRecord): TimelineEvent | undefined {
  const isFromSteps = windows[0]?.name === faultsWindow && windows[1]?.name === repairWindow;
  return events.find(
    ({ kind, shows }) => (isFromSteps && shows === 'rest') || kind === 'not-recovered' || kind === 'broken',
  );
}

function isRepair({ source, kind, shows }: TimelineEvent): boolean {
  if (source !== 'lab' || shows === 'ended-by-cluster') return false;
  // `order` is an operator's command.
  return kind === 'fault-lifted' || kind === 'powered-on' || kind === 'order';
}

/**
 * A command is recorded when it has ended, which may be after its effect. It began with the step before it.
 */
function begunMsOf(repair: TimelineEvent, events: readonly TimelineEvent[]): number {
  if (repair.kind !== 'order') return repair.atMs;
  return events.findLast(({ kind, atMs }) => kind === 'step' && atMs <= repair.atMs)?.atMs ?? repair.atMs;
}
