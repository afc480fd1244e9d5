import type { Provider } from '../../provider.ts';
import type { TwinFacts } from '../../results/cluster/twin-facts.ts';
import type { FinishedRun } from '../../run/record/save-record.ts';
import type { RunOptions } from '../../run/run-once.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import type { ExitCode } from '../../util/errors.ts';
import type { StepId } from '../../util/progress.ts';
import type { RehearsedPlan } from '../../rehearsed-plan.ts';

/** Describes one run as plain data, which the command (the main `lab` process) sends to a worker process. */
export interface Job {
  /** The lab to run on. `spec.home` is the folder in which this run keeps its machines. */
  spec: Omit<LabSpec, 'stack' | 'provider'> & { stack: string };
  /**
   * The facts about a twin, including its audit findings. They are passed on so that workers need not repeat
   * the audit.
   */
  twin?: TwinFacts | undefined;
  provider: NonNullable<Provider['copyOptions']>;
  /** `file` is set only for a user's own scenario file. */
  scenario: {
    name: string;
    file: { path: string; changedMs: number } | undefined;
    /** Set only for a scenario of a rehearsal. */
    plan?: RehearsedPlan | undefined;
  };
  options: Omit<RunOptions, 'progress' | 'signal' | 'onRestored' | 'breakpoint' | 'clients'>;
  /** The folder that contains the files of all workers of this command. */
  pool: string;
  /** The folder with the snapshot of the cluster, from which the workers make their copies. */
  shared: string;
  /** The folder from which the worker copies the frozen cluster; undefined if it is in `spec.home`, or is built there. */
  source: string | undefined;
  /**
   * True for the first run on a cluster, which restores or provisions it, and copies its snapshot to
   * `shared`.
   */
  isFirst: boolean;
}

/**
 * A message from a worker to the command. Steps are numbered from 1. `parentId` is the enclosing step, or 0
 * at the top level.
 */
export type Report =
  | { kind: 'step'; id: number; parentId: number; title: string; stepId?: StepId | undefined }
  | { kind: 'step-ended'; id: number; failed: boolean }
  | { kind: 'note'; parentId: number; text: string }
  | { kind: 'shared' }
  | { kind: 'finished'; run: FinishedRun }
  | { kind: 'failed'; error: SentError };

export interface SentError {
  message: string;
  hint: string | undefined;
  exitCode: ExitCode;
  stack: string | undefined;
}

/**
 * A worker that is asked to stop gets half of this time to heal its faults and exit. After the full time, it
 * is killed.
 */
export const stopLimitMs = 120_000;
