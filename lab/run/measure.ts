import type { StartWriter } from '../probe.ts';
import type { Lab } from '../provider.ts';
import type { RunRecord } from '../results/record.ts';
import type { Scenario } from '../scenario.ts';
import { unlessBroken } from '../util/concurrent.ts';
import { InterruptedError, LabError, NotRecoveredError, messageOf } from '../util/errors.ts';
import { hostWork, labClock } from '../util/lab-clock.ts';
import type { Progress } from '../util/progress.ts';
import { takeFinalReadings, waitForClients, type FinalReadings } from './after-scenario.ts';
import { buildRecord, recordOfFacts, type RunMaterial } from './build-record.ts';
import { watchConsoles } from './consoles.ts';
import { delayFirstFault, drawFaultDelay, type Repeat } from './fault-delay.ts';
import { collectLogs } from './final-state.ts';
import { hostFacts } from './host-facts.ts';
import { startJournal, type Journal } from './journal.ts';
import { judgeRun } from './judge-run.ts';
import { newSession } from './session.ts';
import type { LabSpec } from './spec.ts';
import { openStage, type OpenStage } from './stage.ts';
import type { StartLockWatch } from './writers/lock-watch.ts';

export interface MeasureOptions {
  startWriter: StartWriter;
  /** If unset, file locks are not tested. */
  startLockWatch?: StartLockWatch;
  /** Earlier runs, to predict the stalls of this one. Runs that are not comparable are ignored. */
  earlier?: readonly RunRecord[];
  /** Delays the first fault by a random time. */
  repeat?: Repeat;
  /** Stops virtual time at this moment of the run, until `pause` has finished. */
  breakpoint?: { atMs: number; pause: () => Promise<unknown> };
  progress: Progress;
  signal: AbortSignal;
}

export interface Measurement {
  record: RunRecord;
  /** The logs of the machines, by their paths below the folder of the run. */
  files: Map<string, string>;
  pcaps: string[];
  /** An interruption or a bug. The caller saves the record, and then throws the error. */
  fatal?: { error: unknown } | undefined;
}

/** Why a run did not reach its end. */
interface Abort extends Pick<Measurement, 'fatal'> {
  reason: string;
}

/** Runs a scenario on a healthy lab. However the run ends, the result has everything that was seen until then. */
export async function measure(
  spec: LabSpec,
  scenario: Scenario,
  lab: Lab,
  options: MeasureOptions,
  captureFolder: string | undefined,
): Promise<Measurement> {
  const { startWriter, startLockWatch, repeat, breakpoint, earlier = [], progress, signal } = options;
  const journal = startJournal();
  if (breakpoint !== undefined) labClock.after(breakpoint.atMs, () => void hostWork(breakpoint.pause()));
  const faultDelay = repeat === undefined ? null : drawFaultDelay(spec, scenario.name, repeat);
  const readHostFacts = hostFacts(lab);
  const noteCrashes = await watchConsoles(lab, journal);
  const session = newSession({ spec, lab, journal, startWriter, startLockWatch, captureFolder });
  const readings: FinalReadings = { readBacks: null, final: null, versions: {} };
  let opened: OpenStage | undefined;

  const run = async (inner: AbortSignal): Promise<void> => {
    const running = await session.start(inner);
    const parts = { spec, lab, journal, ...running, progress, signal: inner };
    opened = openStage({ ...parts, noteCrashes });
    if (faultDelay !== null) opened.stage = delayFirstFault(opened.stage, faultDelay, journal, inner);
    const hasRecovered = await runScenario(scenario, opened, journal, progress);
    await takeFinalReadings({ ...parts, session, opened, hasRecovered }, readings);
  };
  const abort = await unlessBroken(lab.broken, signal, run).then(
    () => undefined,
    (error: unknown) => abortBy(error, signal),
  );
  if (abort !== undefined) {
    journal.note({ source: 'lab', kind: 'broken', text: abort.reason });
    if (abort.fatal === undefined) progress.note(`the run was aborted: ${abort.reason}`);
    await opened?.healAll();
  }

  const hurry = signal.aborted;
  const { pcaps, ...measured } = await session.close({ hurry });
  await noteCrashes();
  const files = await collectLogs(lab, spec.stack.logFiles, { hurry });
  const { record, fatal } = judgedRecordOf({
    spec,
    scenario,
    lab,
    journal,
    ...readings,
    ...measured,
    broken: abort?.reason ?? null,
    blow: faultDelay,
    earlier,
    hostFacts: readHostFacts(),
    stage: opened?.result ?? { windows: [], faults: [], expectedActive: '' },
    logs: files,
    files: [...files.keys(), ...pcaps],
  });
  return { record, files, pcaps, fatal: abort?.fatal ?? fatal };
}

function abortBy(error: unknown, signal: AbortSignal): Abort {
  if (signal.aborted || error instanceof InterruptedError)
    return { reason: 'it was interrupted', fatal: { error: new InterruptedError() } };
  if (error instanceof LabError) return { reason: error.message };
  return { reason: `an error in lab or in the scenario ended it: ${messageOf(error)}`, fatal: { error } };
}

/** Analyses and judges a run. If the analysis fails, returns a record of the facts alone, whose verdict is `unknown`. */
function judgedRecordOf(material: RunMaterial): Pick<Measurement, 'record' | 'fatal'> {
  const { dropped } = material.journal;
  const message = `${dropped} events were dropped, because there were too many`;
  const extraResults = dropped > 0 ? [{ name: 'events-kept', verdict: 'unknown', message } as const] : [];
  try {
    return { record: judgeRun(buildRecord(material), material.scenario.checks, extraResults) };
  } catch (error) {
    const broken = material.broken ?? `its analysis failed: ${messageOf(error)}`;
    return { record: { ...recordOfFacts(material), broken }, fatal: { error } };
  }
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
