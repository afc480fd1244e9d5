import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Fault } from '../../fault.ts';
import {
  failedLogsDirectory,
  isFromOlderVersion,
  labDirectory,
  markDirty,
  readLabJson,
  readUnfinishedJson,
  withLock,
} from './lab-folder.ts';
import type { Progress } from '../../util/progress.ts';
import type { Lab, Provider } from '../../provider.ts';
import { injectManually, ensureSupported, type ManualFaultOptions } from './manual-fault.ts';
import { isOfProject, type AnySpec, type LabSpec, type UpOutcome } from './spec.ts';
import { letSettle } from './settle.ts';
import { labRequestOf } from './description.ts';
import { bringUp } from './up.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { InfrastructureError, UsageError } from '../../util/errors.ts';

const directoryOf = ({ home, name }: AnySpec): string => labDirectory(home, name);

/**
 * Returns a healthy lab. `fresh` provisions it again even if it exists. If the cluster does not start, its
 * machines keep running, so that the user can look at them.
 */
export async function up(
  spec: LabSpec,
  progress: Progress,
  signal: AbortSignal,
  { fresh = false }: { fresh?: boolean } = {},
): Promise<UpOutcome> {
  return await withLock(directoryOf(spec), 'bringing it up', () =>
    bringUp(spec, progress, signal, { fresh, keepsFailedStart: true }),
  );
}

/**
 * Attaches to a running lab, even if it is unfinished or not healthy, or if some of its machines are off.
 * @throws UsageError if there is no such lab, InfrastructureError if it is outdated or not running
 */
export async function attach(spec: AnySpec, signal: AbortSignal): Promise<Lab & Disposable> {
  const nameOption = spec.name === spec.stack.name ? '' : ` --name ${spec.name}`;
  const upCommand = `lab up ${shellQuote(spec.ownStack?.file ?? spec.stack.name)}${nameOption}`;
  const hint = `start it with: ${upCommand}`;
  const stored = (await readLabJson(directoryOf(spec))) ?? (await readUnfinishedJson(directoryOf(spec)));
  if (stored === undefined) throw new UsageError(`there is no cluster '${spec.name}'`, hint);
  if (isFromOlderVersion(stored))
    throw new InfrastructureError(
      `cluster '${spec.name}' was built by an older version of lab`,
      `provision it again with: ${upCommand}`,
    );
  const lab = isOfProject(spec)
    ? await spec.stack.attach()
    : await spec.provider.attach(labRequestOf(spec), signal, { evenBroken: true });
  if (lab === undefined) throw new InfrastructureError(`cluster '${spec.name}' is not running`, hint);
  return disposable(lab);
}

function disposable(lab: Lab): Lab & Disposable {
  return Object.assign(lab, { [Symbol.dispose]: lab.close.bind(lab) });
}

/** Why a lab did not come up, and the console output and log files of its machines. */
export interface FailedStart {
  why: string;
  logs: ReadonlyMap<string, string>;
}

/**
 * Returns the lab exactly as it was frozen, and provisions it first if necessary. The caller holds its lock.
 * @throws HostError if this host cannot run the lab; InterruptedError
 */
export async function pristineLab(
  spec: LabSpec,
  options: { keepsFailedStart?: boolean; progress: Progress; signal: AbortSignal },
): Promise<(Lab & Disposable) | FailedStart> {
  const { keepsFailedStart = false, progress, signal } = options;
  let logs: FailedStart['logs'] = new Map();
  const onFailedLogs = (files: typeof logs): void => void (logs = files);
  try {
    const { lab } = await bringUp(spec, progress, signal, { pristine: true, keepsFailedStart, onFailedLogs });
    return disposable(lab);
  } catch (error) {
    if (!(error instanceof InfrastructureError) || signal.aborted) throw error;
    return { why: `the cluster did not come up: ${error.message}`, logs };
  }
}

/** Injects a fault by hand into a running lab. The next command that needs a healthy lab restores it. */
export async function inject(
  spec: LabSpec,
  fault: Fault,
  node: string,
  options: ManualFaultOptions,
): Promise<string[]> {
  ensureSupported(spec.provider, fault);
  const lockPurpose = `injecting ${fault.name}`;
  return await onRunningLab(spec, { lockPurpose }, options.signal, async (lab) => {
    await markDirty(directoryOf(spec), fault.name);
    const proof = await injectManually(lab, fault, node, options);
    await letSettle(lab, spec, options);
    return proof;
  });
}

/**
 * Runs `work` while holding the lab's lock.
 * @throws UsageError if there is no such lab, InfrastructureError if it is not running
 */
export async function onRunningLab<T>(
  spec: LabSpec,
  { lockPurpose }: { lockPurpose: string },
  signal: AbortSignal,
  work: (lab: Lab) => Promise<T>,
): Promise<T> {
  return await withLock(directoryOf(spec), lockPurpose, async () => {
    using lab = await attach(spec, signal);
    return await work(lab);
  });
}

/**
 * Stops a lab. `purge` also deletes its folder and snapshot. Safe to call twice.
 * @throws HostError if another command uses it
 */
export async function down(
  { provider, home, name }: { provider: Provider; home: string; name: string },
  options: { purge: boolean },
): Promise<void> {
  const directory = labDirectory(home, name);
  if (!existsSync(directory)) await provider.destroy(name, options);
  else
    await withLock(directory, 'taking it down', async () => {
      // Always purge a lab without lab.json: it never became healthy, so it has no snapshot worth keeping.
      const purge = options.purge || !existsSync(join(directory, 'lab.json'));
      await provider.destroy(name, { purge });
    });
  if (options.purge) await rm(failedLogsDirectory(home, name), { recursive: true, force: true });
}
