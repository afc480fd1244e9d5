import type { RunRecord } from '../../results/record.ts';
import type { AnySpec } from '../../run/cluster/spec.ts';
import { emptyRecord } from '../../run/record/identity.ts';
import { saveRecord, type FinishedRun } from '../../run/record/save-record.ts';
import type { RunOptions } from '../../run/run-once.ts';
import type { Scenario } from '../../scenario.ts';
import { InterruptedError, LabError, UsageError, firstError, messageOf } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';

/** Executes the single runs of a campaign. The scheduler decides when. */
export interface Runner {
  /** Makes sure that this host can run the lab. @throws HostError saying what is missing */
  ready(spec: AnySpec, progress: Progress): Promise<void>;
  /** Runs a scenario, in this process or in a worker. */
  run: (spec: AnySpec, scenario: Scenario, options: RunOptions) => Promise<FinishedRun>;
  /** Writes the HTML report of a run next to its record. */
  writePage(record: RunRecord, directory: string): Promise<unknown>;
  /** Deletes a cluster that no further run needs. */
  remove(spec: AnySpec, progress: Progress): Promise<void>;
}

/**
 * Runs a scenario once as part of a sweep or a night, which continues whatever happens: if the lab cannot run
 * it, the record says why and has the verdict unknown.
 * @throws InterruptedError; HostError if even that record cannot be written; UsageError and bugs, which would
 *   recur in every run
 */
export async function runUnattended(
  spec: AnySpec,
  scenario: Scenario,
  options: RunOptions,
  runner: Omit<Runner, 'remove'>,
): Promise<RunRecord> {
  const { progress, signal } = options;
  const attempt = async (): Promise<FinishedRun> => {
    await runner.ready(spec, progress);
    return await runner.run(spec, scenario, options);
  };
  const finished = await attempt().catch(async (thrown: unknown) => {
    const error = firstError(thrown);
    if (signal.aborted || error instanceof InterruptedError) throw new InterruptedError();
    if (!(error instanceof LabError) || error instanceof UsageError) throw error;
    progress.note(`failed: ${error.message}`);
    return await saveRecord(emptyRecord(spec, scenario, error.message), options);
  });
  for (const { record, directory } of finished.each ?? [finished])
    await runner.writePage(record, directory).catch((error: unknown) => {
      progress.note(`its report could not be written: ${messageOf(error)}`);
    });
  return finished.record;
}
