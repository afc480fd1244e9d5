import type { RunRecord } from '../results/record.ts';
import type { Scenario } from '../scenario.ts';
import { whyUnsupported } from '../stack/provider-support.ts';
import { openStore } from '../store/open-store.ts';
import { unlessBroken } from '../util/concurrent.ts';
import { hostWork, labClock } from '../util/time/lab-clock.ts';
import { inspectedClusterOf } from './cluster/cluster-facts.ts';
import { collectApplicationLogs, collectLogs, hasFailure } from './cluster/collect-logs.ts';
import { identityOf, labDirectory, lockLab, markDirty, pausedRun } from './cluster/lab-folder.ts';
import { pristineLab } from './cluster/life-cycle.ts';
import { hasLiveSettings } from './cluster/live-settings.ts';
import type { LabSpec } from './cluster/spec.ts';
import { inspectWithFiles, readHealthyInspection } from './inspection/inspect-lab.ts';
import { startJournal } from './observe/journal.ts';
import { openSession, type ClientPrograms } from './observe/session.ts';
import { emptyRecord, recordOfFacts, type RunMaterial } from './record/build-record.ts';
import { openCaptureFolder } from './record/capture-folder.ts';
import { judgeFacts } from './record/judge-facts.ts';
import {
  saveFacts,
  saveRecord,
  saveVerdict,
  type FinishedRun,
  type SaveOptions,
} from './record/save-record.ts';
import { abortRun, type Played } from './stage/abort.ts';
import { takeFinalReadings } from './stage/after-scenario.ts';
import { delayFirstFault, drawFaultDelay, type Repeat } from './stage/fault-delay.ts';
import { playScenario } from './stage/play-scenario.ts';
import { openStage } from './stage/stage.ts';
import { trialOf } from './stage/trial.ts';
import { freezeChanged } from './cluster/up.ts';
import { saltTokens } from '../util/ids/lab-token.ts';

export interface RunOptions extends SaveOptions {
  /** Earlier runs, to predict the stalls of this one. Runs that are not comparable are ignored. */
  earlier?: readonly RunRecord[];
  /** Delays the first fault by a random time. */
  repeat?: Repeat;
  /** Keeps every frame of every network as a pcap file beside the record. */
  capture?: boolean;
  /** Leaves the machines running if the cluster does not start. */
  keepsFailedStart?: boolean;
  /** Called when the lab is restored and healthy, before the scenario begins. */
  onRestored?: () => Promise<void>;
  /**
   * Stops virtual time at this moment of the run, until `pause` has finished. The run then gives up the lock
   * of the lab, so that other commands can use it.
   */
  breakpoint?: { atMs: number; pause: () => Promise<unknown> };
  /** Ends the run with its first window. Nothing is read back, so the run measures only that stall. */
  isTrial?: boolean;
  /** Freezes the lab under this name at the end, unless the scenario has ended early. */
  freezeAs?: string;
  clients?: ClientPrograms;
  signal: AbortSignal;
}

/**
 * Runs a scenario once, and saves its record. The steps have the numbers of docs/dev/architecture.md.
 *
 * If the test setup fails, the record has the verdict `unknown`. The function throws only if the run is
 * interrupted or hits a bug, if this host cannot run the lab, or if the results folder cannot be written.
 * Once the scenario has begun, it saves everything that was seen before it throws.
 */
export async function runOnce(spec: LabSpec, whole: Scenario, options: RunOptions): Promise<FinishedRun> {
  const {
    outDirectory,
    earlier = [],
    repeat,
    breakpoint,
    isTrial = false,
    clients,
    progress,
    signal,
  } = options;
  const scenario = isTrial ? trialOf(whole) : whole;
  const labFolder = labDirectory(spec.home, spec.name);

  // 1. Take the lock of the cluster, and make sure that the run can be made and saved.
  await using lock = await lockLab(labFolder, `running ${scenario.name}`);
  await openStore(outDirectory).makeReady();
  const unsupported = whyUnsupported(spec.provider, scenario.needs);
  if (unsupported !== undefined) return await saveRecord(emptyRecord(spec, scenario, unsupported), options);

  // 2. Restore the frozen cluster, or build it.
  const started = await pristineLab(spec, options);
  if ('why' in started) {
    const record = { ...emptyRecord(spec, scenario, started.why), files: [...started.logs.keys()] };
    return await saveRecord(record, options, started.logs);
  }
  using lab = started;
  await using captures = options.capture === true ? await openCaptureFolder(outDirectory) : undefined;
  await options.onRestored?.();
  await markDirty(labFolder, breakpoint === undefined ? scenario.name : pausedRun);
  const isChanged = !isTrial && (hasLiveSettings(spec) || spec.snapshot !== undefined);
  const healthy = isChanged
    ? await progress.step('inspect the changed cluster', () =>
        inspectWithFiles(inspectedClusterOf(spec, lab), signal),
      )
    : readHealthyInspection(labFolder);

  // 3. Start the clock of the run, the monitors on the servers, and the writers on the clients.
  saltTokens(spec.snapshot?.name);
  const journal = startJournal();
  if (breakpoint !== undefined)
    labClock.after(breakpoint.atMs, () => void hostWork(lock.release().then(breakpoint.pause)));
  const { heartbeatIntervalMs } = spec.stack.manager(spec.settings);
  const faultDelay = repeat === undefined ? null : drawFaultDelay(heartbeatIntervalMs, scenario.name, repeat);
  const session = await openSession({ spec, lab, journal, clients, captureFolder: captures?.path });
  const played: Played = { readings: { readBacks: null, final: null, versions: {} } };
  const abort = await unlessBroken(lab.broken, signal, async (inner) => {
    const parts = { spec, lab, journal, progress, signal: inner, ...(await session.start(inner)) };

    // 4. Let the scenario inject its faults.
    const opened = (played.opened = openStage({ ...parts, healthy }));
    if (faultDelay !== null) opened.stage = delayFirstFault(opened.stage, faultDelay, journal, inner);
    const { hasRecovered, failedCommand } = await playScenario(scenario, opened, journal, progress);
    played.failedCommand = failedCommand;
    await opened.inspector.stop();

    // 5. Let the cluster come to rest, read the writes back, and collect the logs.
    if (!isTrial) await takeFinalReadings({ ...parts, session, opened, hasRecovered }, played.readings);
    return undefined;
  }).catch((error: unknown) => abortRun(error, played, { journal, progress, signal }));
  const hurry = signal.aborted;
  const { pcaps, ...measured } = await session.close({ hurry });
  const logs = isTrial ? new Map<string, string>() : await collectLogs(lab, spec.stack.logFiles, { hurry });
  const outages = played.opened?.inspector.inspections ?? [];
  if (outages.length > 0 || hasFailure(journal.events))
    for (const [path, text] of await collectApplicationLogs(lab, signal, healthy?.logs)) logs.set(path, text);

  const isWhole = abort === undefined && journal.events.every(({ kind }) => kind !== 'not-recovered');
  if (options.freezeAs !== undefined && isWhole) await freezeChanged(lab, options.freezeAs, progress, signal);

  // 6. Put the facts on one clock, and save them before anything is explained.
  const material: RunMaterial = {
    spec,
    scenario,
    lab,
    journal,
    ...played.readings,
    ...measured,
    broken: abort?.reason ?? null,
    blow: faultDelay,
    earlier,
    inspections: { healthy: healthy?.inspection ?? null, outages },
    hostFacts: session.readHostFacts(),
    stage: played.opened?.result ?? { windows: [], faults: [], expectedActive: '' },
    logs,
    files: [...logs.keys(), ...pcaps],
  };
  const facts = { ...recordOfFacts(material), lab: await identityOf(labFolder) };
  const directory = await saveFacts(facts, logs, options);
  await captures?.moveTo(directory, pcaps);

  // 7. Explain the record, and run the checks.
  const { record, fatal } = judgeFacts(facts, material, played.failedCommand);
  await saveVerdict({ record, directory }, abort?.fatal ?? fatal, options);
  return { record, directory };
}
