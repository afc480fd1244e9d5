import type { Scenario } from '../scenario.ts';
import { startLockWatch } from './writers/lock-watch.ts';
import { startWriter } from './writers/start-writer.ts';
import type { FinishedRun } from './record/save-record.ts';
import { labDirectory, withLock } from './cluster/lab-folder.ts';
import { runOnLab, type ScenarioOptions } from './scenario-run.ts';
import type { LabSpec } from './cluster/spec.ts';

export type RunOptions = Omit<ScenarioOptions, 'startWriter' | 'startLockWatch' | 'breakpoint'>;

/** Runs a scenario once on the lab, which is restored or provisioned first. */
export async function runOnce(spec: LabSpec, scenario: Scenario, options: RunOptions): Promise<FinishedRun> {
  return await withLock(labDirectory(spec.home, spec.name), `running ${scenario.name}`, () =>
    runOnLab(spec, scenario, { ...options, startWriter, startLockWatch }),
  );
}

/**
 * Runs a scenario in virtual time until `atMs`, then leaves everything as it is: the clock is stopped, faults
 * are not healed, and nothing is recorded. The caller must exit this process, because the run is only
 * suspended.
 * @returns false if the run ended before `atMs`
 */
export async function runUntil(
  spec: LabSpec,
  scenario: Scenario,
  atMs: number,
  options: RunOptions,
): Promise<boolean> {
  const run = (): Promise<boolean> =>
    new Promise((resolve, reject) => {
      const pause = (): Promise<never> => {
        resolve(true);
        return new Promise(() => undefined);
      };
      const breakpoint = { atMs, pause };
      runOnLab(spec, scenario, { ...options, startWriter, startLockWatch, breakpoint }).then(() => {
        resolve(false);
      }, reject);
    });
  return await withLock(labDirectory(spec.home, spec.name), `running ${scenario.name}`, run);
}
