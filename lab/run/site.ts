import type { Check } from '../check.ts';
import type { RunRecord } from '../results/record.ts';
import type { Journal } from './observe/journal.ts';
import type { Observed } from './record/build-record.ts';

/**
 * Where a run takes place: a cluster that lab has built, a Vagrant project, or a real cluster. The type of its
 * stage says what a scenario can do there. That of a real cluster has no faults.
 */
export interface Site<Stage> {
  readonly journal: Journal;
  /** Rejects when a machine dies unexpectedly. Absent if lab does not control the machines. */
  readonly broken?: Promise<never>;
  openStage(signal: AbortSignal): Promise<OpenStage<Stage>>;
  /**
   * Stops all that observes the run, even if `openStage` has failed.
   * @param isWhole false if the scenario has not reached its end
   */
  close(isWhole: boolean): Promise<Observed>;
  checksOf(record: RunRecord): readonly Check[];
}

export interface OpenStage<Stage> {
  stage: Stage;
  /** Heals all faults of a scenario that has ended early, and waits once more for the clients. */
  repair?(): Promise<void>;
  /** Reads what can only be read while the run is still observed. */
  finish?(hasRecovered: boolean): Promise<void>;
  /** Heals in a hurry, after the test setup has failed or the run was interrupted. */
  abandon?(): Promise<void>;
}
