import { mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { RunningWriter, StartWriter } from '../probe.ts';
import type { Lab } from '../provider.ts';
import type { RunRecord } from '../results/record.ts';
import type { Scenario, Stage } from '../scenario.ts';
import type { ReadBackResult } from '../stack.ts';
import { openStore } from '../results/store/open-store.ts';
import { unlessBroken } from '../util/concurrent.ts';
import {
  InterruptedError,
  LabError,
  NotRecoveredError,
  InfrastructureError,
  messageOf,
} from '../util/errors.ts';
import { hostWork, labClock } from '../util/lab-clock.ts';
import type { Progress } from '../util/progress.ts';
import type { StartLockWatch } from './writers/lock-watch.ts';
import { buildRecord, emptyRecord } from './build-record.ts';
import { watchConsoles } from './consoles.ts';
import { delayFirstFault, drawFaultDelay, type Repeat } from './fault-delay.ts';
import { replicaComparison, gatherFinalState, collectLogs, readVersions } from './final-state.ts';
import { hostFacts } from './host-facts.ts';
import { startJournal, type Journal } from './journal.ts';
import { judgeRun } from './judge-run.ts';
import { labDirectory, markDirty, readLabJson } from './lab-folder.ts';
import { newSession } from './session.ts';
import type { LabSpec } from './spec.ts';
import { openStage, type OpenStage } from './stage.ts';
import { placementFingerprint, isMoving, wasReleasedAfter } from './stage-rest.ts';
import { whyUnsupported } from '../stack/provider-support.ts';
import { bringUp } from './up.ts';

export interface ScenarioOptions {
  /** The results folder. */
  outDirectory: string;
  /** Id of the night that the run belongs to. */
  night?: string;
  startWriter: StartWriter;
  /** If unset, file locks are not tested. */
  startLockWatch?: StartLockWatch;
  /** Keeps every frame of every network as a pcap file beside the record. */
  capture?: boolean;
  /** Earlier runs, to predict the stalls of this one. Runs that are not comparable are ignored. */
  earlier?: readonly RunRecord[];
  /** Delays the first fault by a random time. */
  repeat?: Repeat;
  /** Stops virtual time at this moment of the run, until `pause` has finished. */
  breakpoint?: { atMs: number; pause: () => Promise<unknown> };
  /** Called when the lab is restored and healthy, before the scenario begins. */
  onRestored?: () => Promise<void>;
  progress: Progress;
  signal: AbortSignal;
}

/** The timeout of the file lock check. It must exceed the NFS grace period of up to 90 s. */
const lockAnswerMs = 120_000;
/** A shorter timeout for a cluster that has not recovered, where no server is likely to answer. */
const lockAnswerWithoutServerMs = 10_000;

/**
 * Restores the lab, runs a scenario on it, and saves the record. The caller holds the lab's lock.
 *
 * If the test setup fails, the record has the verdict `unknown`. The function throws only if the run is interrupted, this host cannot run
 * the lab, or the results folder cannot be written.
 */
export async function runOnLab(
  spec: LabSpec,
  scenario: Scenario,
  options: ScenarioOptions,
): Promise<{ record: RunRecord; directory: string }> {
  const { outDirectory, progress, signal } = options;
  await openStore(outDirectory).makeReady();
  const reason = whyUnsupported(spec.provider, scenario.needs);
  if (reason !== undefined) return await saveRecord(emptyRecord(spec, scenario, reason), options);
  let lab: Lab;
  let failedLogs: ReadonlyMap<string, string> = new Map();
  const onFailedLogs = (files: typeof failedLogs): void => void (failedLogs = files);
  try {
    ({ lab } = await bringUp(spec, progress, signal, { pristine: true, onFailedLogs }));
  } catch (error) {
    if (!(error instanceof InfrastructureError) || signal.aborted) throw error;
    const broken = `the lab did not come up: ${error.message}`;
    const record = { ...emptyRecord(spec, scenario, broken), files: [...failedLogs.keys()] };
    return await saveRecord(record, options, failedLogs);
  }
  const captureFolder =
    options.capture === true ? await mkdtemp(join(outDirectory, '.capturing-')) : undefined;
  try {
    await options.onRestored?.();
    const directory = labDirectory(spec.home, spec.name);
    await markDirty(directory, scenario.name);
    const { record, files, pcaps } = await measure(spec, scenario, lab, options, captureFolder);
    const known = await readLabJson(directory);
    const identity = known === undefined ? null : { name: known.name, createdAt: known.createdAt };
    const kept = await saveRecord({ ...record, lab: identity }, options, files);
    for (const pcap of pcaps) await rename(join(captureFolder ?? '', pcap), join(kept.directory, pcap));
    return kept;
  } finally {
    if (captureFolder !== undefined) await rm(captureFolder, { recursive: true, force: true });
    lab.close();
  }
}

/** What is read from the cluster after the scenario. */
interface FinalReadings extends Pick<RunRecord, 'final' | 'versions'> {
  readBacks: ReadBackResult | null;
}

async function measure(
  spec: LabSpec,
  scenario: Scenario,
  lab: Lab,
  { startWriter, startLockWatch, repeat, breakpoint, earlier = [], progress, signal }: ScenarioOptions,
  captureFolder: string | undefined,
): Promise<{ record: RunRecord; files: Map<string, string>; pcaps: string[] }> {
  const { stack, settings } = spec;
  const journal = startJournal();
  if (breakpoint !== undefined)
    labClock.after(breakpoint.atMs, () => {
      void hostWork(breakpoint.pause());
    });
  const delay = repeat === undefined ? null : drawFaultDelay(spec, scenario.name, repeat);
  const facts = hostFacts(lab);
  const noteCrashes = await watchConsoles(lab, journal);
  const session = newSession({ spec, lab, journal, startWriter, startLockWatch, captureFolder });
  const found: FinalReadings = { readBacks: null, final: null, versions: {} };
  let opened: OpenStage | undefined;

  const run = async (inner: AbortSignal): Promise<void> => {
    const running = await session.start(inner);
    const { applications } = running;
    opened = openStage({ spec, lab, journal, ...running, noteCrashes, progress, signal: inner });
    if (delay !== null) opened.stage = delayFirstFault(opened.stage, delay, journal, inner);
    const recovered = await runScenario(scenario, opened, journal, progress);
    const { waiting, stage, finishMove } = opened;
    const { expectedActive } = opened.result;
    const wasMoving = isMoving(waiting);
    let isAtRest = !wasMoving || (await finishMove());
    if (wasMoving && isAtRest) await waitForClients(stage, progress);
    if (applications.writers.length > 0)
      await progress.step('wait for the last calls of the applications', () =>
        applications.conclude(recovered && isAtRest, inner),
      );
    // If a stall began after the last window, keep the writers running, so that its whole length is measured.
    const lastWindowEndMs = opened.result.windows.at(-1)?.endMs ?? Infinity;
    const overdueBeforeMs = journal.nowMs() - 1000 - stack.workload(settings).intervalMs; // A stall starts at 1 s without a write.
    const hasStalled = ({ away, lastAcknowledgedMs: ms = -Infinity }: RunningWriter): boolean =>
      !away && ms > lastWindowEndMs - 1000 && ms < overdueBeforeMs;
    if (recovered && isAtRest && running.writers.some(hasStalled)) await waitForClients(stage, progress);
    const data = await session.stopWriters();
    const stoppedMs = journal.nowMs();
    let placement = placementFingerprint(waiting.watch.state);
    const hasMoved = (): boolean =>
      isMoving(waiting) || placementFingerprint(waiting.watch.state) !== placement;
    await progress.step('check the file lock', () =>
      session.checkLock(recovered && isAtRest ? lockAnswerMs : lockAnswerWithoutServerMs, inner),
    );
    const readBack = (): Promise<void> =>
      progress.step('read back every acknowledged write', async () => {
        try {
          found.readBacks = await stack.readBack(lab, data, settings, inner);
        } catch (error) {
          if ((recovered && !hasMoved()) || !(error instanceof LabError) || inner.aborted) throw error;
          progress.note(`cannot read back: ${error.message}`);
        }
      });
    await readBack();
    // If the service has moved since the writers stopped, read back again. Waiting for such a move up front would slow every run.
    const movedLate = isAtRest && hasMoved();
    if (movedLate) {
      isAtRest = await finishMove();
      placement = placementFingerprint(waiting.watch.state);
      await readBack();
    }
    await progress.step('read the final state', async () => {
      const replicas = replicaComparison(found.readBacks, journal);
      [found.final, found.versions] = await Promise.all([
        isAtRest ? gatherFinalState(spec, lab, { expectedActive, replicas, journal, waiting }) : null,
        readVersions(lab, stack.versionsCommand),
      ]);
    });
    // The service may also have moved away and back, or moved while the final state was read.
    if (isAtRest && (movedLate || wasReleasedAfter(stoppedMs, journal.events))) {
      const text =
        'the service moved after the writers had stopped, so that stall was not measured; end the scenario with stage.rest()';
      journal.note({ source: 'lab', kind: 'moved-unmeasured', text });
    }
  };

  let failure: { error: unknown } | undefined;
  try {
    await unlessBroken(lab.broken, signal, run);
  } catch (error) {
    failure = { error };
    await opened?.healAll();
  }
  const { pcaps, ...measured } = await session.close({ hurry: signal.aborted });
  if (failure !== undefined) {
    if (signal.aborted || failure.error instanceof InterruptedError) throw new InterruptedError();
    if (!(failure.error instanceof LabError)) throw failure.error;
    journal.note({ source: 'lab', kind: 'broken', text: failure.error.message });
    progress.note(`the run was aborted: ${failure.error.message}`);
  }
  await noteCrashes();
  const files = await collectLogs(lab, stack.logFiles);
  const record = buildRecord({
    spec,
    scenario,
    lab,
    journal,
    ...found,
    ...measured,
    broken: failure === undefined ? null : messageOf(failure.error),
    blow: delay,
    earlier,
    hostFacts: facts(),
    stage: opened?.result ?? { windows: [], faults: [], expectedActive: '' },
    logs: files,
    files: [...files.keys(), ...pcaps],
  });
  const message = `${journal.dropped} events were dropped, because there were too many`;
  const extraResults =
    journal.dropped > 0 ? [{ name: 'events-kept', verdict: 'unknown', message } as const] : [];
  return { record: judgeRun(record, scenario.checks, extraResults), files, pcaps };
}

/**
 * Runs the scenario. If the cluster does not recover, heals all faults and waits once more for the clients; the checks then judge the
 * state of the cluster.
 * @returns false if the cluster did not recover
 */
async function runScenario(
  scenario: Scenario,
  { stage, healAll, noteEndedFaults }: OpenStage,
  journal: Journal,
  progress: Progress,
): Promise<boolean> {
  try {
    await scenario.run(stage);
    await noteEndedFaults();
    return true;
  } catch (error) {
    if (!(error instanceof NotRecoveredError)) throw error;
    journal.note({ source: 'lab', kind: 'not-recovered', text: error.message });
    progress.note(`the cluster did not recover: ${error.message}`);
  }
  await healAll({ waitUntilHealed: true });
  await waitForClients(stage, progress);
  return false;
}

async function waitForClients(stage: Stage, progress: Progress): Promise<void> {
  try {
    await stage.clientsWrite();
  } catch (error) {
    if (!(error instanceof NotRecoveredError)) throw error;
    progress.note(`clients are still blocked: ${error.message}`);
  }
}

/** Adds the run to the results folder, completely or not at all. @throws HostError if it cannot be written */
export async function saveRecord(
  record: RunRecord,
  { outDirectory, night, progress }: Pick<ScenarioOptions, 'outDirectory' | 'night' | 'progress'>,
  files: ReadonlyMap<string, string> = new Map(),
): Promise<{ record: RunRecord; directory: string }> {
  const { directory, note } = await openStore(outDirectory).keep(record, { night: night ?? null, files });
  if (note !== undefined) progress.note(note);
  return { record, directory };
}
