import type { RunningWriter, WriterData } from '../../probe.ts';
import type { Lab } from '../../provider.ts';
import type { RunRecord } from '../../results/record.ts';
import type { Stage } from '../../scenario.ts';
import type { ReadBackResult } from '../../stack.ts';
import { LabError, NotRecoveredError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import { gatherFinalState, readVersions, replicaComparison } from './final-state.ts';
import type { Journal } from '../observe/journal.ts';
import type { RunningSession, Session } from '../observe/session.ts';
import type { LabSpec } from '../cluster/spec.ts';
import { isMoving, placementFingerprint, wasReleasedAfter } from './stage-rest.ts';
import type { BuiltStage } from './stage.ts';
import { mainWorkload } from '../../stack/lookups.ts';

/** What is read from the cluster after the scenario. */
export interface FinalReadings extends Pick<RunRecord, 'final' | 'versions'> {
  readBacks: ReadBackResult | null;
}

/** A run whose scenario has ended, while its writers are still running. */
export interface EndingRun extends Pick<RunningSession, 'writers' | 'applications'> {
  spec: LabSpec;
  lab: Lab;
  journal: Journal;
  session: Session;
  opened: BuiltStage;
  /** False if the scenario ended early, because the cluster did not recover. */
  hasRecovered: boolean;
  progress: Progress;
  signal: AbortSignal;
}

/** The timeout of the file lock check. It must exceed the NFS grace period of up to 90 s. */
const lockAnswerMs = 120_000;
/** A shorter timeout for a cluster that has not recovered, where no server is likely to answer. */
const lockAnswerWithoutServerMs = 10_000;
/** The shortest timeout, because every second of a loop keeps the host busy for several. */
const lockAnswerInLoopMs = 1000;
/** A client that has had no write acknowledged for this long, beyond its interval, is stalled. */
const stallMs = 1000;

/**
 * Lets the cluster come to rest, stops the writers, and reads the lock, the data and the final state.
 * @param readings is filled in step by step, so that a run that is aborted keeps what has been read
 */
export async function takeFinalReadings(run: EndingRun, readings: FinalReadings): Promise<void> {
  const { journal, opened, session } = run;
  const { waiting } = opened;
  let isAtRest = await letClientsFinish(run);
  if (waiting.watch.loop?.interruptsService === true) {
    await giveUpOnLoop(run, readings);
    return;
  }

  const data = await session.stopWriters({ hurry: false });
  const stoppedMs = journal.nowMs();
  let placement = placementFingerprint(waiting.watch.state);
  const hasMoved = (): boolean =>
    isMoving(waiting) || placementFingerprint(waiting.watch.state) !== placement;
  const lockTimeoutMs = run.hasRecovered && isAtRest ? lockAnswerMs : lockAnswerWithoutServerMs;
  await run.progress.step('check the file lock', () => session.checkLock(lockTimeoutMs, run.signal));
  readings.readBacks = await readBack(run, data, hasMoved);

  // If the service has moved since the writers stopped, read back again. Waiting for such a move up front
  // would slow every run.
  const hasMovedLate = isAtRest && hasMoved();
  if (hasMovedLate) {
    isAtRest = await opened.finishMove();
    placement = placementFingerprint(waiting.watch.state);
    readings.readBacks = (await readBack(run, data, hasMoved)) ?? readings.readBacks;
  }
  await readFinalState(run, readings, isAtRest);

  // The service may also have moved away and back, or moved while the final state was read.
  if (isAtRest && (hasMovedLate || wasReleasedAfter(stoppedMs, journal.events))) {
    const text =
      'the service moved after the writers had stopped, so that stall was not measured; end the scenario with stage.rest()';
    journal.note({ source: 'lab', kind: 'moved-unmeasured', text });
  }
}

/** Waits until the clients write again. If they do not, the checks will say so. */
export async function waitForClients(stage: Stage, progress: Progress): Promise<void> {
  try {
    await stage.clientsWrite();
  } catch (error) {
    if (!(error instanceof NotRecoveredError)) throw error;
    progress.note(`clients are still blocked: ${error.message}`);
  }
}

/**
 * Keeps the clients running through a takeover or a stall that has outlasted the scenario, so that it is
 * measured in full.
 * @returns false if the cluster does not come to rest
 */
async function letClientsFinish(run: EndingRun): Promise<boolean> {
  const { opened, applications, progress } = run;
  const wasMoving = isMoving(opened.waiting);
  const isAtRest = !wasMoving || (await opened.finishMove());
  if (wasMoving && isAtRest) await waitForClients(opened.stage, progress);
  const isServed = run.hasRecovered && isAtRest;
  if (applications.writers.length > 0)
    await progress.step('wait for the last calls of the applications', () =>
      applications.conclude(isServed, run.signal),
    );
  if (isServed && run.writers.some((writer) => hasStalledAfterLastWindow(writer, run)))
    await waitForClients(opened.stage, progress);
  return isAtRest;
}

function hasStalledAfterLastWindow(writer: RunningWriter, { spec, opened, journal }: EndingRun): boolean {
  const { away, lastAcknowledgedMs = -Infinity } = writer;
  const lastWindowEndMs = opened.result.windows.at(-1)?.endMs ?? Infinity;
  const { intervalMs } = mainWorkload(spec.stack, spec.settings);
  const isStalled = lastAcknowledgedMs < journal.nowMs() - stallMs - intervalMs;
  return !away && isStalled && lastAcknowledgedMs > lastWindowEndMs - stallMs;
}

/**
 * Ends a run whose service keeps restarting. Every request to that service would only run into its time
 * limit.
 */
async function giveUpOnLoop(run: EndingRun, readings: FinalReadings): Promise<void> {
  await run.session.stopWriters({ hurry: true });
  await run.session.checkLock(lockAnswerInLoopMs, run.signal);
  const text = 'the data was not read back, because the service kept restarting';
  run.journal.note({ source: 'lab', kind: 'replica-not-read', text });
  await readFinalState(run, readings, false);
}

/**
 * Returns null if the data cannot be read because the cluster has not recovered, or because the service has
 * moved.
 */
function readBack(
  { spec, lab, hasRecovered, progress, signal }: EndingRun,
  data: readonly WriterData[],
  hasMoved: () => boolean,
): Promise<ReadBackResult | null> {
  return progress.step('read back every acknowledged write', async () => {
    try {
      return await spec.stack.readBack(lab, data, spec.settings, signal);
    } catch (error) {
      const isExpected = !hasRecovered || hasMoved();
      if (!isExpected || !(error instanceof LabError) || signal.aborted) throw error;
      progress.note(`cannot read back: ${error.message}`);
      return null;
    }
  });
}

async function readFinalState(run: EndingRun, readings: FinalReadings, isAtRest: boolean): Promise<void> {
  const { spec, lab, journal, opened } = run;
  await run.progress.step('read the final state', async () => {
    const replicas = replicaComparison(readings.readBacks, journal);
    const parts = {
      expectedActive: opened.result.expectedActive,
      replicas,
      journal,
      waiting: opened.waiting,
    };
    [readings.final, readings.versions] = await Promise.all([
      isAtRest ? gatherFinalState(spec, lab, parts) : null,
      readVersions(lab, spec.stack.versionsCommand),
    ]);
  });
}
