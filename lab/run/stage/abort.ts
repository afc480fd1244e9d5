import { InterruptedError, LabError, messageOf } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import type { Journal } from '../observe/journal.ts';
import type { FinalReadings } from './after-scenario.ts';
import type { OpenStage } from './stage.ts';

/** How far a scenario has come. It is filled in step by step, so that a run that is aborted keeps it. */
export interface Played {
  opened?: OpenStage;
  /** The error of a command that ended the scenario early, such as a repair. */
  failedCommand?: string | undefined;
  readings: FinalReadings;
}

/** Why a run did not reach its end. */
export interface Abort {
  reason: string;
  /** An interruption or a bug. The error is thrown once the record has been saved. */
  fatal?: { error: unknown };
}

/** Records the error that has ended a run, and heals its faults. */
export async function abortRun(
  error: unknown,
  { opened, failedCommand }: Played,
  { journal, progress, signal }: { journal: Journal; progress: Progress; signal: AbortSignal },
): Promise<Abort> {
  const abort = abortBy(error, signal, failedCommand);
  journal.note({ source: 'lab', kind: 'broken', text: abort.reason });
  if (abort.fatal === undefined) progress.note(`the run was aborted: ${abort.reason}`);
  await opened?.inspector.stop().catch(() => undefined);
  await opened?.healAll();
  return abort;
}

/** @param failedCommand an earlier error, which the later one may only follow from */
export function abortBy(error: unknown, signal: AbortSignal, failedCommand: string | undefined): Abort {
  if (signal.aborted || error instanceof InterruptedError)
    return { reason: 'it was interrupted', fatal: { error: new InterruptedError() } };
  if (error instanceof LabError) return { reason: failedCommand ?? error.message };
  return { reason: `an error in lab or in the scenario ended it: ${messageOf(error)}`, fatal: { error } };
}
