import type { Scenario } from '../scenario.ts';
import { whyUnsupported } from '../stack/provider-support.ts';
import { openStore } from '../store/open-store.ts';
import { hostWork, labClock } from '../util/time/lab-clock.ts';
import { builtSite, type BuiltOptions } from './built-site.ts';
import { inspectedClusterOf } from './cluster/cluster-facts.ts';
import { identityOf, labDirectory, lockLab, markDirty, pausedRun } from './cluster/lab-folder.ts';
import { pristineLab } from './cluster/life-cycle.ts';
import { hasLiveSettings } from './cluster/live-settings.ts';
import type { LabSpec } from './cluster/spec.ts';
import { inspectWithFiles, readHealthyInspection } from './inspection/inspect-lab.ts';
import { makeRun } from './make-run.ts';
import { openCaptureFolder } from './record/capture-folder.ts';
import { emptyRecord } from './record/identity.ts';
import { saveAndJudge, saveRecord, type FinishedRun, type SaveOptions } from './record/save-record.ts';
import { trialOf } from './stage/trial.ts';

export interface RunOptions extends SaveOptions, BuiltOptions {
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
}

/**
 * Runs a scenario once on a cluster that lab builds, and saves its record.
 *
 * If the test setup fails, the record has the verdict `unknown`. The function throws only if the run is
 * interrupted or hits a bug, if this host cannot run the lab, or if the results folder cannot be written.
 * Once the scenario has begun, it saves everything that was seen before it throws.
 */
export async function runOnce(spec: LabSpec, whole: Scenario, options: RunOptions): Promise<FinishedRun> {
  const { outDirectory, breakpoint, isTrial = false, progress, signal } = options;
  const scenario = isTrial ? trialOf(whole) : whole;
  const labFolder = labDirectory(spec.home, spec.name);

  // Take the lock of the cluster, and make sure that the run can be made and saved.
  await using lock = await lockLab(labFolder, `running ${scenario.name}`);
  await openStore(outDirectory).makeReady();
  const unsupported = whyUnsupported(spec.provider, scenario.needs);
  if (unsupported !== undefined) return await saveRecord(emptyRecord(spec, scenario, unsupported), options);

  // Restore the frozen cluster, or build it.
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

  const onStart = (): void => {
    if (breakpoint !== undefined)
      labClock.after(breakpoint.atMs, () => void hostWork(lock.release().then(breakpoint.pause)));
  };
  const restored = { spec, lab, healthy, captureFolder: captures?.path, onStart };
  const made = await makeRun(await builtSite(restored, scenario, options), scenario, options);

  const facts = { ...made.facts, lab: await identityOf(labFolder) };
  return await saveAndJudge({ ...made, facts }, options, captures?.moveTo);
}
