import { hexToken } from '../../util/lab-token.ts';
import { TimeoutError, ignoring } from '../../util/errors.ts';
import {
  judgeLock,
  noNfsLock,
  type LockFacts,
  type LockTry,
  type LockWatch,
  type StartLockWatch,
} from './nfs-lock.ts';
import type { NfsLock } from '../../results/record.ts';
import { clientsOf } from '../../machines/topology.ts';
import { startLockContender, startLockHolder } from './lock-clients.ts';

/** Long enough to outlast the grace period of a newly started server, which is 50 s by default for lockd. */
const lockTimeoutMs = 75_000;
const stopTimeoutMs = 3000;

/** Starts the NFS lock test: the first client locks a file on the export, and the second keeps trying to lock it too. */
export const startLockWatch: StartLockWatch = async (lab, workload, { zeroMs, signal }) => {
  const [first, second] = clientsOf(lab.topology).map(({ name }) => lab.machine(name));
  if (workload.kind !== 'nfs-append' || first === undefined) return nothingToWatch;
  const path = `${workload.directory}/lock-${hexToken('lock', 4)}`;
  const holder = await startLockHolder(first, path, zeroMs);
  const facts: LockFacts = { ...initialFacts, holder: first.name, contender: second?.name ?? null };
  let stopped: Promise<NfsLock> | undefined;
  let triesBeforeReboot: readonly LockTry[] = [];
  let triesWhileHeld: number | undefined;
  const end = async (): Promise<NfsLock> => {
    facts.holderEndedMs = holder.endedMs();
    facts.contenderEndedMs = contender?.endedMs() ?? null;
    await Promise.all([holder.stop(stopTimeoutMs), contender?.stop(stopTimeoutMs)]);
    const tries = [...triesBeforeReboot, ...(contender?.tries.slice(0, triesWhileHeld) ?? [])];
    return judgeLock({ ...facts, mountOptions: holder.mountOptions(), tries });
  };

  const stopHolder = async (error: unknown): Promise<never> => {
    await holder.stop(stopTimeoutMs);
    throw error;
  };
  const taken = await holder.taken(lockTimeoutMs, signal).catch(ignoring(TimeoutError)).catch(stopHolder);
  facts.takenMs = taken?.error === null ? taken.atMs : null;
  facts.refusal = taken?.error ?? null;
  let contender =
    second === undefined || facts.takenMs === null
      ? undefined
      : await startLockContender(second, path, zeroMs).catch(stopHolder);
  return {
    conclude: async ({ timeoutMs, signal: inner }) => {
      if (second === undefined || contender === undefined || holder.endedMs() !== null) return;
      if (contender.endedMs() !== null) {
        // The contender's client has rebooted, so start the contender again.
        triesBeforeReboot = contender.tries;
        contender = await startLockContender(second, path, zeroMs);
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
};

const nothingToWatch: LockWatch = {
  conclude: () => Promise.resolve(),
  stop: () => Promise.resolve(noNfsLock),
};

const initialFacts = {
  mountOptions: null,
  takenMs: null,
  refusal: null,
  holderEndedMs: null,
  contenderEndedMs: null,
  tries: [],
  lastTry: null,
  released: null,
  tryAfterRelease: null,
} as const;
