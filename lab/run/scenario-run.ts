import { mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Lab } from '../provider.ts';
import type { RunRecord } from '../results/record.ts';
import { openStore } from '../store/open-store.ts';
import type { Scenario } from '../scenario.ts';
import { whyUnsupported } from '../stack/provider-support.ts';
import { InfrastructureError } from '../util/errors.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';
import { emptyRecord } from './record/build-record.ts';
import { saveRecord } from './record/save-record.ts';
import { readHealthyInspection } from './inspection/inspect-lab.ts';
import { labDirectory, markDirty, readLabJson } from './cluster/lab-folder.ts';
import { measure, type MeasureOptions } from './measure.ts';
import type { LabSpec } from './cluster/spec.ts';
import { bringUp } from './cluster/up.ts';

export interface ScenarioOptions extends MeasureOptions {
  /** The results folder. */
  outDirectory: string;
  /** Id of the night that the run belongs to. */
  night?: string;
  /** Keeps every frame of every network as a pcap file beside the record. */
  capture?: boolean;
  /** Leaves the machines running if the cluster does not start. */
  keepsFailedStart?: boolean;
  /** Called when the lab is restored and healthy, before the scenario begins. */
  onRestored?: () => Promise<void>;
}

/**
 * Restores the lab, runs a scenario on it, and saves the record. The caller holds the lab's lock.
 *
 * If the test setup fails, the record has the verdict `unknown`. The function throws only if the run is
 * interrupted or hits a bug, if this host cannot run the lab, or if the results folder cannot be written.
 * Once the scenario has begun, it saves a record before it throws.
 */
export async function runOnLab(
  spec: LabSpec,
  scenario: Scenario,
  options: ScenarioOptions,
): Promise<{ record: RunRecord; directory: string }> {
  const { outDirectory, keepsFailedStart = false, progress, signal } = options;
  await openStore(outDirectory).makeReady();
  const reason = whyUnsupported(spec.provider, scenario.needs);
  if (reason !== undefined) return await saveRecord(emptyRecord(spec, scenario, reason), options);
  let lab: Lab;
  let failedLogs: ReadonlyMap<string, string> = new Map();
  const onFailedLogs = (files: typeof failedLogs): void => void (failedLogs = files);
  try {
    ({ lab } = await bringUp(spec, progress, signal, { pristine: true, keepsFailedStart, onFailedLogs }));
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
    const healthy = readHealthyInspection(directory);
    const { facts, judge, files, pcaps } = await measure(
      spec,
      scenario,
      lab,
      { ...options, healthy },
      captureFolder,
    );
    const known = await readLabJson(directory);
    const identity = known === undefined ? null : { name: known.name, createdAt: known.createdAt };
    const store = openStore(outDirectory);
    const runFolder = await store.begin({ ...facts, lab: identity }, files);
    for (const pcap of pcaps) await rename(join(captureFolder ?? '', pcap), join(runFolder, pcap));

    const { record, fatal } = judge();
    const kept = { record: { ...record, lab: identity }, directory: runFolder };
    // An unfinished run belongs to no night. It cannot join a baseline, and a night that is resumed repeats
    // it.
    const { note } = await store.finish(kept.record, fatal === undefined ? (options.night ?? null) : null);
    if (note !== undefined) progress.note(note);
    if (fatal === undefined) return kept;
    progress.note(`the run so far has been saved; see: lab explain ${shellQuote(kept.directory)}`);
    throw fatal.error;
  } finally {
    if (captureFolder !== undefined) await rm(captureFolder, { recursive: true, force: true });
    lab.close();
  }
}
