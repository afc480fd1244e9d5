import { repairWindow, withStallsUntilRepair } from '../../lab/results/clients/final-repair.ts';
import { worstOf, type RunRecord, type Window, type Verdict } from '../../lab/results/record.ts';
import { windowsOfAllServices } from '../../lab/results/clients/service-windows.ts';
import { stallsOutside } from '../../lab/results/clients/stalls-outside-windows.ts';
import { counted, namedValues } from '../../lab/util/text/counted.ts';
import { countVerdicts } from '../run/verdict.ts';
import { isStallUnfinished } from '../../lab/results/clients/window-stall.ts';
import { shortSeconds } from '../../lab/results/figures.ts';

/** A run in a report of several runs. */
export interface ListedRun {
  record: RunRecord;
  /** The path of the run's page, relative to the folder of the report. */
  page: string;
}

/**
 * Returns a function that names the stack of a run. It adds the settings that tell the runs of one scenario
 * apart, as in a sweep: `heartbeat-sarge with deadtime=5`.
 */
export function stackNamer(runs: readonly ListedRun[]): (record: RunRecord) => string {
  const keyOf = ({ stack, scenario }: RunRecord): string => `${stack}/${scenario}`;
  const groups = Map.groupBy(
    runs.map(({ record }) => record),
    keyOf,
  );
  const varied = new Map([...groups].map(([key, records]) => [key, variedSettings(records)]));
  return (record) => {
    const own = Object.entries(record.settings).filter(([name]) => varied.get(keyOf(record))?.has(name));
    return own.length === 0 ? record.stack : `${record.stack} with ${namedValues(Object.fromEntries(own))}`;
  };
}

function variedSettings(records: readonly RunRecord[]): Set<string> {
  const names = new Set(records.flatMap(({ settings }) => Object.keys(settings)));
  const varies = (name: string): boolean => new Set(records.map(({ settings }) => settings[name])).size > 1;
  return new Set(names.values().filter(varies));
}

/** @param missing the number of further runs that did not finish or cannot be read */
export function worstVerdict(runs: readonly ListedRun[], missing: number): Verdict {
  const counts = countVerdicts(runs.map(({ record }) => record));
  counts.unknown += missing;
  return (['fail', 'unknown', 'pass'] as const).find((verdict) => counts[verdict] > 0) ?? 'unknown';
}

/** `5 runs: 4 pass, 1 fail. Writes stall for up to 13.3 s, in hard-halt on heartbeat-sarge.` */
export function runsSentence(runs: readonly ListedRun[], missing: number): string {
  const counts = Object.entries({ ...countVerdicts(runs.map(({ record }) => record)), missing });
  const tally = counts.flatMap(([verdict, number]) => (number === 0 ? [] : `${number} ${verdict}`));
  const stalls = runs.flatMap(({ record }) => stallsOf(record).map((stall) => ({ ...stall, record })));
  // A stall that never ended is worse than any that did.
  const worst = worstOf(stalls.filter(({ open }) => open)) ?? worstOf(stalls);
  const verdicts = `${counted(runs.length + missing, 'run')}: ${tally.join(', ')}.`;
  if (worst === undefined || (worst.stallSeconds ?? 0) < 1) return verdicts;
  return `${verdicts} Writes stall for ${worst.open ? 'at least' : 'up to'} ${shortSeconds(worst.stallSeconds ?? 0)}, in ${worst.record.scenario} on ${worst.record.stack}.`;
}

/** Returns the longest stall of each service in each window, and the stalls that no window measured. */
export function stallsOf(record: RunRecord): { where: string; stallSeconds: number | null; open: boolean }[] {
  const windows = windowsOfAllServices(withStallsUntilRepair(record));
  const inside = windows
    .filter((window) => !onlyContinuesStall(window))
    .map((window) => ({
      where: `in ${window.name}`,
      stallSeconds: window.stallSeconds,
      open: isStallUnfinished(window),
    }));
  const outside = stallsOutside(record).flatMap(({ window, seconds, open }) =>
    window === null
      ? { where: open ? 'at the end' : 'outside the windows', stallSeconds: seconds, open }
      : [],
  );
  return [...inside, ...outside];
}

/**
 * Returns true for the window of lab's repair if its stall, cut off where lab stepped in, is that of the
 * window before.
 */
function onlyContinuesStall({ name, stalls, worst, startMs }: Window): boolean {
  const stall = stalls.find(({ client }) => client === worst);
  return name === repairWindow && stall?.open === true && stall.endMs < startMs + 1000;
}

/** The longest stall in words, with its window. Also names another window whose stall never ended. */
export function stallText(record: RunRecord): string {
  const stalls = stallsOf(record);
  const worst = worstOf(stalls);
  const stuck = stalls.find(({ open }) => open);
  if (worst === undefined) return '–';
  const text = `${shortSeconds(worst.stallSeconds ?? 0)} ${worst.where}`;
  if (worst.open) return `at least ${text}`;
  return stuck === undefined ? text : `${text}; the stall ${stuck.where} never ended`;
}

/** Why a run did not pass, a line for each reason. */
export function reasonsOf({ broken, checks }: RunRecord): string[] {
  if (broken !== null) return [broken];
  return checks
    .filter(({ verdict }) => verdict !== 'pass')
    .map(({ name, verdict, message }) => `${name}: ${verdict}, ${message}`);
}
