import { hostClassOf } from '../../lab/results/host-class.ts';
import { summedByName } from '../../lab/results/phases.ts';
import type { RunRecord, Verdict, Window } from '../../lab/results/record.ts';
import { isSurprising } from '../run/explain/prediction.ts';
import { distributionOf, type Distribution } from '../../lab/util/distribution.ts';
import { countVerdicts, shownVerdict } from '../run/verdict.ts';
import { withStallsUntilRepair } from '../../lab/results/clients/final-repair.ts';
import { windowsOfAllServices } from '../../lab/results/clients/service-windows.ts';
import { isStallUnfinished } from '../../lab/results/clients/window-stall.ts';

/** Runs of one scenario on one stack with the same settings, as a distribution. */
export interface RepeatSummary extends Pick<RunRecord, 'stack' | 'edition' | 'scenario' | 'settings'> {
  accelerator: string;
  hostClass: string;
  runs: string[];
  verdicts: Record<Verdict, number>;
  /** The number of runs in which a machine, a connection or lab broke. They are also counted as unknown. */
  broken: number;
  /** Seeds of the timing of the faults. */
  seeds: number[];
  windows: WindowSummary[];
}

export interface WindowSummary {
  name: string;
  /** The stalls of the runs with the verdict pass or fail; null if no stall was measured. */
  stallSeconds: Distribution | null;
  /** The number of stalls that had not ended by the end of their window. */
  open: number;
  /** The number of runs whose stall was shorter than the timers allow. */
  surprising: number;
  phases: PhaseSummary[];
}

export interface PhaseSummary {
  name: string;
  /** The lengths in the runs that had this phase; null if its end was never observed. */
  seconds: Distribution | null;
  unobserved: number;
}

/**
 * Summarises runs, with one summary for each stack, edition, scenario, settings and kind of host. Runs with
 * the verdict unknown are counted, but the figures exclude them.
 */
export function summariseRepeats(records: readonly RunRecord[]): RepeatSummary[] {
  const groups = Map.groupBy(records, ({ stack, edition, scenario, settings }) =>
    JSON.stringify([stack, edition, scenario, Object.entries(settings).sort(([a], [b]) => (a < b ? -1 : 1))]),
  );
  return [...groups.values()].flatMap((group) => {
    // A broken run may lack the details of its host, so it is counted under the host class of the first
    // complete run.
    const complete = group.find(({ broken }) => broken === null) ?? group[0];
    const byHost = Map.groupBy(group, (each) => hostClassOf(each.broken === null ? each : complete));
    return [...byHost].map(([hostClass, runs]) => summaryOf(runs, hostClass));
  });
}

function summaryOf(records: readonly [RunRecord, ...RunRecord[]], hostClass: string): RepeatSummary {
  // A run that broke before its machines started has the accelerator 'none', so prefer another run.
  const first = records.find((record) => record.accelerator !== 'none') ?? records[0];
  const judged = records.filter((record) => shownVerdict(record) !== 'unknown');
  const windows = judged.map(withStallsUntilRepair).flatMap(windowsOfAllServices);
  return {
    stack: first.stack,
    edition: first.edition,
    scenario: first.scenario,
    accelerator: first.accelerator,
    hostClass,
    settings: first.settings,
    runs: records.map((record) => record.id),
    verdicts: countVerdicts(records),
    broken: records.filter((record) => record.broken !== null).length,
    seeds: seedsOf(records),
    windows: [...Map.groupBy(windows, ({ name }) => name)].map(([name, group]) => windowSummary(name, group)),
  };
}

/** Returns the seeds of the random delay before the fault, which records store as `blow`. */
export function seedsOf(records: readonly RunRecord[]): number[] {
  return [...new Set(records.flatMap((record) => record.blow?.seed ?? []))];
}

function windowSummary(name: string, windows: readonly Window[]): WindowSummary {
  const stalled = windows.filter((window) => window.stallSeconds !== null);
  return {
    name,
    stallSeconds: distributionOf(stalled.map((window) => window.stallSeconds ?? 0)),
    open: stalled.filter(isStallUnfinished).length,
    surprising: stalled.filter(isSurprising).length,
    phases: summarisePhases(stalled),
  };
}

/** Summarises the phases of the same window in several runs. */
export function summarisePhases(windows: readonly Window[]): PhaseSummary[] {
  const phases = windows.flatMap((window) => summedByName(window.phases));
  return [...Map.groupBy(phases, (each) => each.name)].map(([name, group]) => {
    const seconds = group.flatMap((each) => each.seconds ?? []);
    return { name, seconds: distributionOf(seconds), unobserved: group.length - seconds.length };
  });
}
