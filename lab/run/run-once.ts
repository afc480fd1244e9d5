import type { RunRecord } from '../results/record.ts';
import type { Scenario } from '../scenario.ts';
import { InterruptedError, LabError, UsageError, messageOf } from '../util/errors.ts';
import type { Progress } from '../util/progress.ts';
import { startLockWatch } from './writers/lock-watch.ts';
import { startWriter } from './writers/start-writer.ts';
import { emptyRecord } from './record/build-record.ts';
import { labDirectory, withLock } from './cluster/lab-folder.ts';
import { saveRecord, runOnLab, type ScenarioOptions } from './scenario-run.ts';
import type { LabSpec } from './cluster/spec.ts';

export type RunOptions = Omit<ScenarioOptions, 'startWriter' | 'startLockWatch' | 'breakpoint'>;

export interface FinishedRun {
  record: RunRecord;
  directory: string;
}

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

/** What unattended runs need from the CLI. */
export interface RunHost {
  /** Makes sure that this host can run the lab. @throws HostError saying what is missing */
  ready(spec: LabSpec, progress: Progress): Promise<void>;
  /** Runs a scenario, e.g. in a worker process. If unset, scenarios run in this process. */
  run?: typeof runOnce | undefined;
  /** Writes the HTML report of a run next to its record. */
  writePage(record: RunRecord, directory: string): Promise<unknown>;
}

/**
 * Runs a scenario once as part of a sweep or a night, which continues whatever happens: if the lab cannot run
 * it, the record says why and has the verdict unknown.
 * @throws InterruptedError; HostError if even that record cannot be written; UsageError and bugs, which would
 *   recur in every run
 */
export async function runUnattended(
  spec: LabSpec,
  scenario: Scenario,
  options: RunOptions,
  host: RunHost,
): Promise<RunRecord> {
  const { progress, signal } = options;
  const attempt = async (): Promise<FinishedRun> => {
    await host.ready(spec, progress);
    return await (host.run ?? runOnce)(spec, scenario, options);
  };
  const finished = await attempt().catch(async (error: unknown) => {
    if (signal.aborted || error instanceof InterruptedError) throw new InterruptedError();
    if (!(error instanceof LabError) || error instanceof UsageError) throw error;
    progress.note(`failed: ${error.message}`);
    return await saveRecord(emptyRecord(spec, scenario, error.message), options);
  });
  await host.writePage(finished.record, finished.directory).catch((error: unknown) => {
    progress.note(`its report could not be written: ${messageOf(error)}`);
  });
  return finished.record;
}

/** Returns false if the lab never came up. Such a record has an error in `broken`, and no accelerator. */
export function cameUp({ broken, accelerator }: Pick<RunRecord, 'broken' | 'accelerator'>): boolean {
  return broken === null || accelerator !== 'none';
}

/** True if the lab did not come up for a reason that would also affect other runs on it. */
export function cannotComeUp(record: Pick<RunRecord, 'broken' | 'accelerator' | 'workerDied'>): boolean {
  return !cameUp(record) && record.workerDied !== true;
}
