import type { Provider } from '../../provider.ts';
import type { TwinFacts } from '../../results/twin-facts.ts';
import type { FinishedRun, RunOptions } from '../../run/run-once.ts';
import type { LabSpec } from '../../run/spec.ts';
import type { ExitCode } from '../../util/errors.ts';
import type { StepId } from '../../util/progress.ts';

/** One run, as data that another process can take. */
export interface Job {
  /** `home` is where this run has its machines. */
  spec: Omit<LabSpec, 'stack' | 'provider'> & { stack: string };
  /** The command has audited the twin, so that no worker has to. */
  twin?: TwinFacts | undefined;
  provider: NonNullable<Provider['copyOptions']>;
  scenario: ScenarioSource;
  options: Omit<RunOptions, 'progress' | 'signal' | 'onRestored'>;
  /** The folder of all workers of the command. */
  pool: string;
  /** The home of the frozen cluster that the workers share. */
  shared: string;
  /** The first run on a cluster restores or provisions it, and shares it. The others copy it. */
  isFirst: boolean;
}

export interface ScenarioSource {
  name: string;
  /** Of a user's own scenario. */
  file?: { path: string; changedMs: number };
}

/** A message from a worker to the command. Steps are numbered from 1; 0 is the run itself. */
export type Report =
  | { kind: 'step'; id: number; inside: number; title: string; stepId?: StepId | undefined }
  | { kind: 'step-ended'; id: number; failed: boolean }
  | { kind: 'note'; inside: number; text: string }
  | { kind: 'shared' }
  | { kind: 'finished'; run: FinishedRun }
  | { kind: 'failed'; error: SentError };

export interface SentError {
  message: string;
  hint: string | undefined;
  exitCode: ExitCode;
  stack: string | undefined;
}

/** After it is told to stop, a worker has this long to heal its faults. */
export const stopLimitMs = 120_000;
