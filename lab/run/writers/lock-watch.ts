import { hexToken } from '../../util/ids/lab-token.ts';
import { TimeoutError, ignoring } from '../../util/errors.ts';
import { judgeLock, noNfsLock, type LockFacts, type LockTry } from './nfs-lock.ts';
import type { NfsLock } from '../../results/record.ts';
import { clientsOf } from '../../machines/topology.ts';
import { startLockContender, startLockHolder } from './lock-clients.ts';
import type { Lab } from '../../provider.ts';
import type { Workload } from '../../probe.ts';
import type { WriterMachine } from './writer.ts';

/** Holds a lock on one client, and tries to get it on another one until the end of the run. */
export interface LockWatch {
  /**
   * The contender tries a last time, the holder releases the lock, and the contender tries again. `timeoutMs`
   * applies to each step.
   */
  conclude(options: { timeoutMs: number; signal: AbortSignal }): Promise<void>;
  /** Ends both programs and returns the result. May be called twice. */
  stop(): Promise<NfsLock>;
}

/**
 * Starts the lock test, and returns when the lock is held or could not be taken. `runStartMs` is when the run
 * began.
 */
export type StartLockWatch = (
  lab: Lab,
  workload: Workload,
  at: { runStartMs: number; signal: AbortSignal },
) => Promise<LockWatch>;

/**
 * How long to wait for the first lock. A server grants none in its grace period of 90 s, which may have just
 * begun on a fast host.
 */
const lockTimeoutMs = 120_000;
const stopTimeoutMs = 3000;

/**
 * Starts the NFS lock test: the first client locks a file on the export, and the second keeps trying to lock
 * it too.
 */
export const startLockWatch: StartLockWatch = async (lab, workload, at) => {
  const [first, second] = clientsOf(lab.topology).map(({ name }) => lab.machine(name));
  if (workload.kind !== 'nfs-append' || first === undefined) return nothingToWatch;
  const path = `${workload.directory}/lock-${hexToken('lock', 4)}`;
  return await watchLock({ machine: first, path }, second && { machine: second, path }, at);
};

/** A client, and the path at which it sees the file that is locked. */
export interface LockClient {
  machine: WriterMachine;
  path: string;
}

export async function watchLock(
  first: LockClient,
  second: LockClient | undefined,
  { runStartMs, signal }: { runStartMs: number; signal: AbortSignal },
): Promise<LockWatch> {
  const holder = await startLockHolder(first.machine, first.path, runStartMs);
  const stopHolder = async (error: unknown): Promise<never> => {
    await holder.stop(stopTimeoutMs);
    throw error;
  };
  const taken = await holder.taken(lockTimeoutMs, signal).catch(ignoring(TimeoutError)).catch(stopHolder);
  const facts: Omit<LockFacts, 'holderEndedMs' | 'contenderEndedMs' | 'mountOptions' | 'tries'> = {
    holder: first.machine.name,
    contender: second?.machine.name ?? null,
    takenMs: taken?.error === null ? taken.atMs : null,
    takeError: taken?.error ?? null,
    lastTry: null,
    released: null,
    tryAfterRelease: null,
  };
  let contender =
    second === undefined || facts.takenMs === null
      ? undefined
      : await startLockContender(second.machine, second.path, runStartMs).catch(stopHolder);
  let stopped: Promise<NfsLock> | undefined;
  let triesBeforeReboot: readonly LockTry[] = [];
  let triesWhileHeld: number | undefined;
  const end = async (): Promise<NfsLock> => {
    const holderEndedMs = holder.endedMs();
    const contenderEndedMs = contender?.endedMs() ?? null;
    // The contender must end first, or a try that is under way could get the lock that the holder leaves behind.
    await contender?.stop(stopTimeoutMs);
    await holder.stop(stopTimeoutMs);
    const tries = [...triesBeforeReboot, ...(contender?.tries.slice(0, triesWhileHeld) ?? [])];
    const mountOptions = holder.mountOptions();
    return judgeLock({ ...facts, holderEndedMs, contenderEndedMs, mountOptions, tries });
  };

  return {
    conclude: async ({ timeoutMs, signal: inner }) => {
      if (second === undefined || contender === undefined || holder.endedMs() !== null) return;
      if (contender.endedMs() !== null) {
        // The contender's client has rebooted, so start the contender again.
        triesBeforeReboot = contender.tries;
        contender = await startLockContender(second.machine, second.path, runStartMs);
      }
      facts.lastTry = await contender.tryNow(timeoutMs, inner).catch(ignoring(TimeoutError));
      triesWhileHeld = contender.tries.length;
      if (facts.lastTry?.result !== 'refused') return;
      facts.released = await holder.release(timeoutMs, inner).catch(ignoring(TimeoutError));
      if (facts.released?.error === null)
        facts.tryAfterRelease = await contender.tryNow(timeoutMs, inner).catch(ignoring(TimeoutError));
    },
    stop: () => (stopped ??= end()),
  };
}

const nothingToWatch: LockWatch = {
  conclude: () => Promise.resolve(),
  stop: () => Promise.resolve(noNfsLock),
};
