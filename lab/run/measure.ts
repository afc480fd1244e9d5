import type { StartWriter } from '../probe.ts';
import type { Lab } from '../provider.ts';
import type { RunRecord } from '../results/record.ts';
import type { Scenario } from '../scenario.ts';
import { unlessBroken } from '../util/concurrent.ts';
import {
  CommandError,
  InterruptedError,
  LabError,
  NotRecoveredError,
  TimeoutError,
  messageOf,
} from '../util/errors.ts';
import { hostWork, labClock } from '../util/time/lab-clock.ts';
import type { Progress } from '../util/progress.ts';
import { takeFinalReadings, waitForClients, type FinalReadings } from './stage/after-scenario.ts';
import { recordOfFacts, withExpectations, type RunMaterial } from './record/build-record.ts';
import { watchConsoles } from './observe/consoles.ts';
import { delayFirstFault, drawFaultDelay, type Repeat } from './stage/fault-delay.ts';
import { collectLogs } from './cluster/collect-logs.ts';
import { hostFacts } from './observe/host-facts.ts';
import type { HealthyInspection } from './inspection/inspect-lab.ts';
import { startJournal, type Journal } from './observe/journal.ts';
import { droppedEventResults, judgeAfterFailedCommand, judgeRun } from './record/judge-run.ts';
import { newSession } from './observe/session.ts';
import type { LabSpec } from './cluster/spec.ts';
import { openStage, type OpenStage } from './stage/stage.ts';
import type { StartLockWatch } from './writers/lock-watch.ts';

export interface MeasureOptions {
  startWriter: StartWriter;
  /** If unset, file locks are not tested. */
  startLockWatch?: StartLockWatch;
  /** Earlier runs, to predict the stalls of this one. Runs that are not comparable are ignored. */
  earlier?: readonly RunRecord[];
  /** The inspection of the healthy cluster, with which outages are compared. */
  healthy?: HealthyInspection | undefined;
  /** Delays the first fault by a random time. */
  repeat?: Repeat;
  /** Stops virtual time at this moment of the run, until `pause` has finished. */
  breakpoint?: { atMs: number; pause: () => Promise<unknown> };
  progress: Progress;
  signal: AbortSignal;
}

export interface Measurement {
  /**
   * What was seen, with the verdict `unknown`. The caller saves this first, so that it outlives any failure
   * of `judge`.
   */
  facts: RunRecord;
  /** Explains and judges the run. If that fails, the record has the facts alone. */
  judge: () => Judged;
  /** The logs of the machines, by their paths below the folder of the run. */
  files: Map<string, string>;
  pcaps: string[];
}

interface Judged {
  record: RunRecord;
  /** An interruption or a bug. The caller saves the record, and then throws the error. */
  fatal?: { error: unknown } | undefined;
}

/** How a scenario ended. */
interface Ending {
  hasRecovered: boolean;
  /** The error of a command that ended the scenario early, such as a repair. */
  failedCommand?: string;
}

/** Why a run did not reach its end. */
interface Abort extends Pick<Judged, 'fatal'> {
  reason: string;
}

/**
 * Runs a scenario on a healthy lab. However the run ends, the result has everything that was seen until then.
 */
export async function measure(
  spec: LabSpec,
  scenario: Scenario,
  lab: Lab,
  options: MeasureOptions,
  captureFolder: string | undefined,
): Promise<Measurement> {
  const {
    startWriter,
    startLockWatch,
    repeat,
    breakpoint,
    healthy,
    earlier = [],
    progress,
    signal,
  } = options;
  const journal = startJournal();
  if (breakpoint !== undefined) labClock.after(breakpoint.atMs, () => void hostWork(breakpoint.pause()));
  const faultDelay = repeat === undefined ? null : drawFaultDelay(spec, scenario.name, repeat);
  const readHostFacts = hostFacts(lab);
  const noteCrashes = await watchConsoles(lab, journal);
  const session = newSession({ spec, lab, journal, startWriter, startLockWatch, captureFolder });
  const readings: FinalReadings = { readBacks: null, final: null, versions: {} };
  let opened: OpenStage | undefined;
  let failedCommand: string | undefined;

  const run = async (inner: AbortSignal): Promise<void> => {
    const running = await session.start(inner);
    const parts = { spec, lab, journal, ...running, progress, signal: inner };
    opened = openStage({ ...parts, noteCrashes, healthy });
    if (faultDelay !== null) opened.stage = delayFirstFault(opened.stage, faultDelay, journal, inner);
    const ending = await runScenario(scenario, opened, journal, progress);
    failedCommand = ending.failedCommand;
    await opened.inspector.stop();
    await takeFinalReadings({ ...parts, session, opened, hasRecovered: ending.hasRecovered }, readings);
  };
  const abort = await unlessBroken(lab.broken, signal, run).then(
    () => undefined,
    (error: unknown) => abortBy(error, signal, failedCommand),
  );
  if (abort !== undefined) {
    journal.note({ source: 'lab', kind: 'broken', text: abort.reason });
    if (abort.fatal === undefined) progress.note(`the run was aborted: ${abort.reason}`);
    await opened?.inspector.stop().catch(() => undefined);
    await opened?.healAll();
  }

  const hurry = signal.aborted;
  const { pcaps, ...measured } = await session.close({ hurry });
  await noteCrashes();
  const files = await collectLogs(lab, spec.stack.logFiles, { hurry });
  const material: RunMaterial = {
    spec,
    scenario,
    lab,
    journal,
    ...readings,
    ...measured,
    broken: abort?.reason ?? null,
    blow: faultDelay,
    earlier,
    inspections: { healthy: healthy?.inspection ?? null, outages: opened?.inspector.inspections ?? [] },
    hostFacts: readHostFacts(),
    stage: opened?.result ?? { windows: [], faults: [], expectedActive: '' },
    logs: files,
    files: [...files.keys(), ...pcaps],
  };
  const facts = recordOfFacts(material);
  const judge = (): Judged => {
    const { record, fatal } = judgedRecordOf(facts, material, failedCommand);
    return { record, fatal: abort?.fatal ?? fatal };
  };
  return {
    facts: { ...facts, broken: facts.broken ?? 'lab ended before it had judged the run' },
    judge,
    files,
    pcaps,
  };
}

/** @param failedCommand an earlier error, which the later one may only follow from */
function abortBy(error: unknown, signal: AbortSignal, failedCommand: string | undefined): Abort {
  if (signal.aborted || error instanceof InterruptedError)
    return { reason: 'it was interrupted', fatal: { error: new InterruptedError() } };
  if (error instanceof LabError) return { reason: failedCommand ?? error.message };
  return { reason: `an error in lab or in the scenario ended it: ${messageOf(error)}`, fatal: { error } };
}

function judgedRecordOf(facts: RunRecord, material: RunMaterial, failedCommand: string | undefined): Judged {
  const extraResults = droppedEventResults(material.journal);
  try {
    const record = withExpectations(facts, material);
    const { checks } = material.scenario;
    if (failedCommand === undefined) return { record: judgeRun(record, checks, extraResults) };
    return { record: judgeAfterFailedCommand(record, checks, extraResults, failedCommand) };
  } catch (error) {
    const broken = material.broken ?? `its analysis failed: ${messageOf(error)}`;
    return { record: { ...facts, broken }, fatal: { error } };
  }
}

/**
 * Runs the scenario. If the cluster does not recover, or a command fails, heals all faults and waits once more
 * for the clients; the checks then judge the state of the cluster.
 */
async function runScenario(
  scenario: Scenario,
  { stage, inspector, healAll, noteEndedFaults }: OpenStage,
  journal: Journal,
  progress: Progress,
): Promise<Ending> {
  const ending: Ending = { hasRecovered: false };
  try {
    await scenario.run(stage);
    await noteEndedFaults();
    return { hasRecovered: true };
  } catch (error) {
    const isFailedCommand = error instanceof CommandError || error instanceof TimeoutError;
    if (!isFailedCommand && !(error instanceof NotRecoveredError)) throw error;
    if (isFailedCommand) ending.failedCommand = error.message;
    journal.note({ source: 'lab', kind: 'not-recovered', text: error.message });
    progress.note(
      `${isFailedCommand ? 'the scenario ended early' : 'the cluster did not recover'}: ${error.message}`,
    );
  }
  await inspector.beforeRepair();
  await healAll({ waitUntilHealed: true });
  await waitForClients(stage, progress);
  return ending;
}
