import { join } from 'node:path';
import { readdir, rm } from 'node:fs/promises';
import { ensureProviderSupports } from '../../stack/provider-support.ts';
import { fenceAgentPath } from '../../machines/fabric/fencing.ts';
import type { Plan } from '../../stack/plans/plan.ts';
import { hostClock, labClock } from '../../util/time/lab-clock.ts';
import { LabError, InfrastructureError, messageOf } from '../../util/errors.ts';
import {
  failedLogsDirectory,
  isDirty,
  isFromOlderVersion,
  labDirectory,
  markClean,
  markDirty,
  readLabJson,
  removeLabJson,
  writeLabJson,
  writeUnfinishedJson,
  type LabDescription,
} from './lab-folder.ts';
import type { Progress } from '../../util/progress.ts';
import type { Lab } from '../../provider.ts';
import { problemsOf } from '../../results/cluster/health.ts';
import type { Health } from '../../stack.ts';
import { unlessBroken } from '../../util/concurrent.ts';
import { waitFor, pause } from '../../util/time/wait.ts';
import { withLogQuotes, watchStart, type StartWatch } from './failed-start.ts';
import { collectApplicationLogs, collectLogs } from './collect-logs.ts';
import { inspectedClusterOf } from './cluster-facts.ts';
import {
  healthyFile,
  readHealthyInspection,
  removeHealthyInspection,
  saveHealthyInspection,
} from '../inspection/inspect-lab.ts';
import { applyLiveSettings, frozenSettingsOf, hasLiveSettings } from './live-settings.ts';
import { sameSettings } from '../../results/nights/night.ts';
import { buildSettingsOf } from '../../stack/application-settings.ts';
import { tryRestore } from './restore.ts';
import { applyPlan, secretsOf, usualWaitMs } from './apply-plan.ts';
import { writeFiles } from '../../util/files/files.ts';
import type { LabSpec, UpOutcome } from './spec.ts';
import { descriptionOf, labRequestOf, sameLab } from './description.ts';
import { stopAtEdits } from './hand-edits/guard.ts';
import { forgetVisits } from './hand-edits/visits.ts';

export const healthySnapshot = 'healthy';
const syncLimitMs = 120_000;
/** Long enough for a monitor of portblock, which lists the connections of the clients. */
const restMs = 12_000;
const healthTimeoutMs = 120_000;

interface UpOptions {
  /** Provisions the lab again, even if it exists. */
  fresh?: boolean;
  /** Restores the lab from its snapshot, even if it is running and healthy. */
  pristine?: boolean;
  /** Leaves the machines running if the cluster cannot be provisioned. */
  keepsFailedStart?: boolean;
  /** Called with the console output and log files of a lab that did not become healthy. */
  onFailedLogs?: (files: ReadonlyMap<string, string>) => Promise<void> | void;
}

type HealthyLab = Pick<UpOutcome, 'lab' | 'health'>;

interface Startup {
  spec: LabSpec;
  progress: Progress;
  signal: AbortSignal;
  keepsFailedStart: boolean;
  onFailedLogs: UpOptions['onFailedLogs'];
}

/**
 * Returns a healthy lab, in the quickest way: attaches to the running lab if nothing has changed it,
 * otherwise restores its snapshot, otherwise provisions it. The caller holds the lab's lock.
 * @throws UsageError the first time that this would discard a user's edits
 */
export async function bringUp(
  spec: LabSpec,
  progress: Progress,
  signal: AbortSignal,
  { fresh = false, pristine = false, keepsFailedStart = false, onFailedLogs }: UpOptions = {},
): Promise<UpOutcome> {
  const { provider, stack, settings } = spec;
  ensureProviderSupports(provider, stack, settings);
  const startup = { spec, progress, signal, keepsFailedStart, onFailedLogs };
  const startedMs = hostClock.nowMs();
  const directory = labDirectory(spec.home, spec.name);
  const outcome = (how: UpOutcome['how'], healthy: HealthyLab): UpOutcome => ({
    ...healthy,
    how,
    seconds: (hostClock.nowMs() - startedMs) / 1000,
  });
  if (spec.snapshot !== undefined) {
    const changed = await restore(startup, spec.snapshot.name);
    if (changed === undefined)
      throw new InfrastructureError(`its snapshot ${spec.snapshot.name} cannot be restored`);
    return outcome('restored', changed);
  }
  const stored = fresh ? undefined : await readLabJson(directory);
  if (stored !== undefined && isFromOlderVersion(stored))
    progress.note('an older version of lab built this cluster; provisioning it again');
  else if (stored !== undefined && sameLab(stored, spec)) {
    const mayAttach = !pristine && !isDirty(directory) && hasSettings(stored, spec);
    const running = mayAttach ? await provider.attach(labRequestOf(spec), signal) : undefined;
    if (running !== undefined) {
      try {
        const health = await stack.health(running, settings, { thorough: false, isStarting: true, signal });
        if (health.every((condition) => condition.ok)) return outcome('attached', { lab: running, health });
        progress.note(`the running cluster is not healthy: ${problemsOf(health).join('; ')}`);
      } catch (error) {
        running.close();
        throw error;
      }
      running.close();
      signal.throwIfAborted();
    }
    if (stored.snapshot !== null) {
      const restored = await restore(startup, stored.snapshot);
      if (restored !== undefined) return outcome('restored', restored);
      progress.note('provisioning it again');
    }
  }
  const built = await provision(
    { ...startup, spec: { ...spec, settings: frozenSettingsOf(spec) } },
    directory,
  );
  if (!pristine || built.lab.accelerator !== 'virtual')
    return outcome('provisioned', hasLiveSettings(spec) ? await makeReady(startup, built.lab) : built);
  // In virtual time, the first run must start from the snapshot, as later runs do, so that they all give the
  // same result.
  built.lab.close();
  const restored = await restore(startup, healthySnapshot);
  if (restored === undefined) throw new InfrastructureError('the new cluster cannot be restored');
  return outcome('provisioned', restored);
}

function hasSettings(stored: LabDescription, { settings }: LabSpec): boolean {
  return sameSettings(stored.settings, buildSettingsOf(settings));
}

/** Restores a lab and waits until it is healthy. Returns undefined if its snapshot is of no use. */
async function restore(startup: Startup, snapshot: string): Promise<HealthyLab | undefined> {
  const { spec, progress, signal } = startup;
  const directory = labDirectory(spec.home, spec.name);
  await stopAtEdits(spec, signal);
  await forgetVisits(directory);
  if (readHealthyInspection(directory) === undefined) {
    progress.note(`its ${healthyFile} is missing or out of date`);
    return undefined;
  }
  const lab = await tryRestore(spec.provider, labRequestOf(spec), snapshot, progress, signal);
  return lab && (await makeReady(startup, lab));
}

/** Gives a cluster that runs as it was frozen its remaining settings, and waits until it is healthy. */
async function makeReady(startup: Startup, lab: Lab): Promise<HealthyLab> {
  const { spec, progress, signal } = startup;
  const directory = labDirectory(spec.home, spec.name);
  try {
    await markDirty(directory, 'changing its settings');
    const stored = await readLabJson(directory);
    if (stored !== undefined && spec.snapshot === undefined && !hasSettings(stored, spec))
      await writeLabJson(directory, { ...stored, settings: buildSettingsOf(spec.settings) });
    if (hasLiveSettings(spec))
      await unlessBroken(lab.broken, signal, (inner) => applyLiveSettings(spec, lab, progress, inner));
    await markClean(directory);
    return { lab, health: await untilHealthy(startup, lab, { thorough: false }) };
  } catch (error) {
    const failure = await withLogs(startup, lab, error);
    lab.close();
    throw failure;
  }
}

async function provision(startup: Startup, directory: string): Promise<HealthyLab> {
  const { spec, progress, signal } = startup;
  await stopAtEdits(spec, signal);
  await forgetVisits(directory);
  await spec.provider.destroy(spec.name, { purge: false });
  // Until lab.json is removed, a failure leaves the old lab stopped, with its snapshot.
  if ((await readLabJson(directory)) !== undefined)
    await spec.provider.prepareReplacement?.(labRequestOf(spec), progress, signal);
  await removeLabJson(directory);
  await removeHealthyInspection(directory);
  await removeLaterSnapshots(directory);
  await writeUnfinishedJson(directory, descriptionOf(spec, null));
  let opened: Lab | undefined;
  let watch: StartWatch | undefined;
  try {
    const planOf = (): Plan => spec.stack.plan(spec.settings, secretsOf(spec.stack.secretNames));
    const fences = planOf().sections.some(({ steps }) =>
      steps.some((step) => step.kind === 'file' && step.path === fenceAgentPath),
    );
    const lab = (opened = await spec.provider.up({ ...labRequestOf(spec), fences }, progress, signal));
    // Rebuild the plan: virtual time uses fixed passwords, and we only know after `up` whether the lab runs
    // in virtual time.
    const plan = planOf();
    const startWatch = (watch = watchStartOf(spec, lab));
    await progress.step(
      `provision ${spec.stack.name}`,
      (inner) =>
        unlessBroken(Promise.race([lab.broken, startWatch.rejectsOnLoop]), signal, (workSignal) =>
          applyPlan(lab, plan, inner, workSignal, startWatch),
        ),
      'provision', // The id by which time estimates recognise this step.
    );
    const health = await untilHealthy(startup, lab, { thorough: true, watch: startWatch });
    startWatch.stop();
    await syncAll(lab, signal);
    const hasSnapshots = spec.provider.capabilities.has('snapshot');
    if (hasSnapshots) await lab.snapshot(healthySnapshot, progress, signal);
    // This comes after the snapshot, so that it has no effect on runs in virtual time.
    await progress.step('inspect the healthy cluster', () =>
      saveHealthyInspection(directory, inspectedClusterOf(spec, lab), signal),
    );
    await writeLabJson(directory, descriptionOf(spec, hasSnapshots ? healthySnapshot : null));
    await rm(failedLogsDirectory(spec.home, spec.name), { recursive: true, force: true });
    await markClean(directory);
    return { lab, health };
  } catch (error) {
    const failure = opened && (await withLogs(startup, opened, error, watch));
    watch?.stop();
    opened?.close();
    // If the provider failed to start the machines, its next `up` may be able to go on from there.
    const isKept = opened === undefined ? spec.provider.resumesUp : wantsToInspect(startup, error);
    if (!isKept) await removeUnfinished(startup);
    throw failure ?? error;
  }
}

/** Removes the snapshots that runs have made. They rest on the disks of the healthy one. */
export async function removeLaterSnapshots(directory: string): Promise<void> {
  const folder = join(directory, 'snapshots');
  for (const name of await readdir(folder).catch(() => []))
    if (name !== healthySnapshot) await rm(join(folder, name), { recursive: true, force: true });
}

/** The first fault may come within seconds, and a node that loses power would lose what was just written. */
async function syncAll(lab: Lab, signal: AbortSignal): Promise<void> {
  await Promise.all(lab.machines.map((machine) => machine.exec('sync', { timeoutMs: syncLimitMs, signal })));
}

/** Freezes a lab that a run has changed, for the runs that name this snapshot. */
export async function freezeChanged(
  lab: Lab,
  snapshot: string,
  progress: Progress,
  signal: AbortSignal,
): Promise<void> {
  await progress.step('let the changed cluster come to rest', () => pause(restMs, signal));
  await syncAll(lab, signal);
  await lab.snapshot(snapshot, progress, signal);
}

/** Returns true if the user has asked to keep the machines after this kind of failure. */
function wantsToInspect({ keepsFailedStart, signal }: Startup, error: unknown): boolean {
  return keepsFailedStart && error instanceof InfrastructureError && !signal.aborted;
}

async function removeUnfinished({ spec, progress }: Startup): Promise<void> {
  try {
    await spec.provider.destroy(spec.name, { purge: true });
  } catch (error) {
    progress.note(`cannot remove the unfinished lab: ${messageOf(error)}`);
  }
}

function watchStartOf({ stack, settings }: LabSpec, lab: Lab): StartWatch {
  return watchStart(lab, () => ({
    monitors: stack.monitors(lab, settings),
    retryLimits: stack.waits(settings).retryLimits,
  }));
}

/**
 * Saves the logs of a lab whose start failed or was interrupted, and returns the error with the relevant log
 * lines added. The logs are kept until the lab is provisioned or purged.
 */
async function withLogs(
  { spec, progress, signal, onFailedLogs }: Startup,
  lab: Lab,
  error: unknown,
  watch = watchStartOf(spec, lab),
): Promise<unknown> {
  if (!(error instanceof LabError)) return error;
  let failure = error;
  try {
    const files = await collectLogs(lab, spec.stack.logFiles, { hurry: signal.aborted });
    for (const [path, text] of await collectApplicationLogs(lab, signal)) files.set(path, text);
    if (!signal.aborted) failure = await withLogQuotes(error, files, watch);
    await onFailedLogs?.(files);
    const folder = failedLogsDirectory(spec.home, spec.name);
    await rm(folder, { recursive: true, force: true });
    await writeFiles(folder, files);
    progress.note(`the logs of its nodes are in ${folder}`);
  } catch (logError) {
    progress.note(`cannot save its logs: ${messageOf(logError)}`);
  }
  return failure;
}

/**
 * With `thorough`, also runs the slow checks, such as test writes. A lab only needs them once, before its
 * snapshot is taken.
 */
async function untilHealthy(
  { spec: { stack, settings }, progress, signal }: Startup,
  lab: Lab,
  { thorough, watch }: { thorough: boolean; watch?: StartWatch },
): Promise<Health> {
  const beganMs = labClock.nowMs();
  const wait = (inner: AbortSignal): Promise<Health> =>
    waitFor(
      `${stack.name} to be healthy`,
      async () => {
        if (labClock.nowMs() - beganMs > usualWaitMs) watch?.follow();
        const health = await stack.health(lab, settings, { thorough, isStarting: true, signal: inner });
        return health.every((condition) => condition.ok)
          ? { done: true, value: health }
          : { done: false, state: problemsOf(health).join('; ') };
      },
      { timeoutMs: healthTimeoutMs, everyMs: 500, signal: inner },
    );
  const failures = watch === undefined ? lab.broken : Promise.race([lab.broken, watch.rejectsOnLoop]);
  return await progress.step('wait until it is healthy', () => unlessBroken(failures, signal, wait));
}
