import type { Scenario } from '../scenario.ts';
import type { LabSpec } from './cluster/spec.ts';
import { runOnce, type RunOptions } from './run-once.ts';

/**
 * Runs a scenario in virtual time until `atMs`, then leaves everything as it is: the clock is stopped, faults
 * are not healed, and nothing is recorded. The caller must exit this process, because the run is only
 * suspended.
 * @returns false if the run ended before `atMs`
 */
export function runUntil(
  spec: LabSpec,
  scenario: Scenario,
  atMs: number,
  options: RunOptions,
): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const pause = (): Promise<never> => {
      resolve(true);
      return new Promise(() => undefined);
    };
    runOnce(spec, scenario, { ...options, breakpoint: { atMs, pause } }).then(() => {
      resolve(false);
    }, reject);
  });
}
