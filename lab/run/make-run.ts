import type { RunRecord } from '../results/record.ts';
import { unlessBroken } from '../util/concurrent.ts';
import {
  CommandError,
  InterruptedError,
  LabError,
  NotRecoveredError,
  TimeoutError,
  messageOf,
} from '../util/errors.ts';
import type { Progress } from '../util/progress.ts';
import type { Journal } from './observe/journal.ts';
import { buildRecord } from './record/build-record.ts';
import { droppedEventResults, judgeAfterFailedCommand, judgeRun } from './record/judge-run.ts';
import type { MadeRun } from './record/save-record.ts';
import type { OpenStage, Site } from './site.ts';

/** What a run needs of its scenario. */
export interface Steps<Stage> {
  readonly run: (stage: Stage) => Promise<void>;
}

/** How a scenario ended. */
interface Ending {
  hasRecovered: boolean;
  /** The error of a command that ended the scenario early, such as a repair. */
  failedCommand?: string;
}

/** Why a run did not reach its end. */
type Abort = { reason: string } & Pick<MadeRun, 'fatal'>;

/**
 * Makes a run on any site. If an error ends it early, the record still has everything that was seen, and
 * `fatal` has an interruption or a bug.
 */
export async function makeRun<Stage>(
  site: Site<Stage>,
  scenario: Steps<Stage>,
  { progress, signal }: { progress: Progress; signal: AbortSignal },
): Promise<MadeRun> {
  const { journal } = site;
  let opened: OpenStage<Stage> | undefined;
  let ending: Ending | undefined;
  const play = async (inner: AbortSignal): Promise<void> => {
    opened = await site.openStage(inner);
    ending = await playScenario(scenario, opened, journal, progress);
    await opened.finish?.(ending.hasRecovered);
  };

  let abort: Abort | undefined;
  try {
    await (site.broken === undefined ? play(signal) : unlessBroken(site.broken, signal, play));
  } catch (error) {
    abort = abortBy(error, signal, ending?.failedCommand);
    journal.note({ source: 'lab', kind: 'broken', text: abort.reason });
    if (abort.fatal === undefined) progress.note(`the run was aborted: ${abort.reason}`);
    await opened?.abandon?.();
  }

  const observed = await site.close(abort === undefined && ending?.hasRecovered === true);
  const judge = (facts: RunRecord): RunRecord => {
    const record = observed.withExpectations?.(facts) ?? facts;
    const checks = site.checksOf(record);
    const extraResults = droppedEventResults(journal);
    return ending?.failedCommand === undefined
      ? judgeRun(record, checks, extraResults)
      : judgeAfterFailedCommand(record, checks, extraResults, ending.failedCommand);
  };
  const facts = buildRecord(observed, journal, abort?.reason ?? null);
  return { facts, files: observed.logs, judge, fatal: abort?.fatal };
}

/** If the cluster does not recover, or a command fails, lab repairs it; the checks then judge its state. */
async function playScenario<Stage>(
  scenario: Steps<Stage>,
  opened: OpenStage<Stage>,
  journal: Journal,
  progress: Progress,
): Promise<Ending> {
  try {
    await scenario.run(opened.stage);
    return { hasRecovered: true };
  } catch (error) {
    const isFailedCommand = error instanceof CommandError || error instanceof TimeoutError;
    if (!isFailedCommand && !(error instanceof NotRecoveredError)) throw error;
    journal.note({ source: 'lab', kind: 'not-recovered', text: error.message });
    progress.note(
      `${isFailedCommand ? 'the scenario ended early' : 'the cluster did not recover'}: ${error.message}`,
    );
    await opened.repair?.();
    return { hasRecovered: false, ...(isFailedCommand && { failedCommand: error.message }) };
  }
}

/** @param failedCommand an earlier error, which the later one may only follow from */
function abortBy(error: unknown, signal: AbortSignal, failedCommand: string | undefined): Abort {
  if (signal.aborted || error instanceof InterruptedError)
    return { reason: 'it was interrupted', fatal: { error: new InterruptedError() } };
  if (error instanceof LabError) return { reason: failedCommand ?? error.message };
  return { reason: `an error in lab or in the scenario ended it: ${messageOf(error)}`, fatal: { error } };
}
