import { isRunOf, type NightCell } from '../../results/nights/night.ts';
import type { RunSummary } from '../../results/run-summary.ts';
import type { Settings } from '../../stack.ts';
import { counted } from '../../util/text/counted.ts';
import type { Durations } from '../../util/time/step-durations.ts';
import { median } from '../../util/statistics.ts';

export interface MeasuredTimes {
  /** Runs on this kind of host, oldest first. */
  runs: readonly RunSummary[];
  /** The times that earlier nights have stored under `durationKeys`. */
  durations: Pick<Durations, 'expectedMs'>;
  isVirtual: boolean;
  /** True if the cell's cluster already has a snapshot, so it needs no provisioning. */
  isFrozen(cell: CellToEstimate): boolean;
}

type CellToEstimate = Pick<NightCell, 'stack' | 'label' | 'scenario'> & {
  /** All settings, defaults included. */
  all: Settings;
};

export type Times = Omit<NightCell['estimate'], 'from'>;

/** The keys under which measured times are stored in durations.json. */
export const durationKeys = {
  /** How long it took to provision a lab of this stack the last time. */
  provision: (stack: string): string => `nightly > provision ${stack}`,
  /** The overhead of a run: how long it took to restore the lab, read the data back and stop the lab. */
  around: (stack: string): string => `nightly > around a run of ${stack}`,
  /**
   * The wall-clock time of the last such run in virtual time. The duration in its record is virtual, and so
   * only a fallback.
   */
  virtualRun: (stack: string, scenario: string): string =>
    `nightly > run ${scenario} on ${stack} in virtual time`,
};

/**
 * The assumed length of a run if there is no earlier run to go by. The values come from passing runs on two
 * emulated cores (hard-halt: 162 and 191 s, link-flap: 44 s; see test/fixtures/records). All other scenarios
 * get `otherRunSeconds`.
 */
const typicalRunSeconds: Readonly<Record<string, number>> = { 'hard-halt': 180, 'link-flap': 45 };
const otherRunSeconds = 120;
/** Restoring, reading back and stopping, on two emulated cores. */
const typicalOverheadSeconds = 30;
/** The slower end of 70 to 200 s measured on two emulated cores; hardware virtualisation is faster. */
const typicalProvisionSeconds = 200;
/** The estimate uses this many of the newest runs. More runs would not change the median much. */
const newestRuns = 10;

/**
 * Returns fixed typical times and ignores this host's measurements, so that all hosts split a night into the
 * same shards.
 */
export function typicalSeconds({ scenario }: Pick<NightCell, 'scenario'>): Times {
  const run = Object.hasOwn(typicalRunSeconds, scenario) ? typicalRunSeconds[scenario] : undefined;
  return {
    runSeconds: (run ?? otherRunSeconds) + typicalOverheadSeconds,
    provisionSeconds: typicalProvisionSeconds,
  };
}

/**
 * Estimates how long one run of a cell takes, from the median of its newest runs on this kind of host. If
 * there are none, falls back to runs with other settings, then to runs on other stacks, then to a typical
 * time. Broken runs ended early and do not count.
 */
export function estimateOf(cell: CellToEstimate, known: MeasuredTimes): NightCell['estimate'] {
  const completeRuns = known.runs.filter((run) => run.broken === null && run.durationMs > 0);
  const sameScenario = completeRuns.filter((run) => run.scenario === cell.scenario);
  const found = [
    { runs: sameScenario.filter((run) => isRunOf(run, cell, cell.all)), where: '' },
    { runs: sameScenario.filter((run) => isRunOf(run, cell)), where: ' with other settings' },
    { runs: sameScenario, where: ' on other stacks' },
  ].find(({ runs }) => runs.length > 0);
  const seconds = (key: string): number | undefined => {
    const ms = known.durations.expectedMs(key);
    return ms === undefined ? undefined : ms / 1000;
  };
  const typical = typicalSeconds(cell);
  const overhead = seconds(durationKeys.around(cell.stack)) ?? typicalOverheadSeconds;
  const lastProvisionSeconds = seconds(durationKeys.provision(cell.stack));
  const frozen = known.isFrozen(cell);
  const lengths = (found?.runs ?? []).slice(-newestRuns).map((run) => run.durationMs / 1000);
  const wallTime = known.isVirtual ? seconds(durationKeys.virtualRun(cell.stack, cell.scenario)) : undefined;
  const runSource = found ? `${counted(lengths.length, 'earlier run')}${found.where}` : 'typical times';
  const provisionSource = frozen
    ? 'lab already built'
    : `${lastProvisionSeconds === undefined ? 'typical' : 'last'} provisioning time`;
  return {
    runSeconds: Math.round(wallTime ?? (found ? median(lengths) + overhead : typical.runSeconds)),
    provisionSeconds: frozen ? 0 : Math.round(lastProvisionSeconds ?? typical.provisionSeconds),
    from: `${wallTime === undefined ? runSource : 'last run'}, ${provisionSource}`,
  };
}
