import type { NfsLock } from '../../results/record.ts';
import { inSeconds } from '../../results/figures.ts';

/**
 * One attempt by the second client (the contender) to take the lock. `disputed` means refused, although
 * F_GETLK reports no holder.
 */
export type LockTry = NfsLock['tries'][number];

/** The observations of the lock test. Times are on the clock of the run. */
export interface LockFacts {
  holder: string;
  contender: string | null;
  /** The options of the holder's mount from /proc/mounts; null if they were not reported. */
  mountOptions: string | null;
  takenMs: number | null;
  /** The errno name if taking the lock failed; null if it succeeded, or if there was no answer. */
  takeError: string | null;
  /** When the holder's program exited unexpectedly. */
  holderEndedMs: number | null;
  /** When the contender's program exited unexpectedly, e.g. because its client lost power. */
  contenderEndedMs: number | null;
  /** The contender's attempts while the lock was held. */
  tries: readonly LockTry[];
  /** The last attempt, at the end of the run; also in `tries`. null if there was no answer. */
  lastTry: LockTry | null;
  /** The holder's answer when it was asked to release the lock; null if there was none. */
  released: { atMs: number; error: string | null } | null;
  /** The contender's attempt after the lock was released; null if there was no answer. */
  tryAfterRelease: LockTry | null;
}

/**
 * Judges the lock. It was kept if the contender was refused until the end, the holder could release it, and
 * the contender then got it. The last step proves that the lock caused the refusals.
 */
export function judgeLock(facts: LockFacts): NfsLock {
  const { holder, contender, takenMs, tries, released } = facts;
  const stolen = grantedWhileHeld(facts);
  return {
    holder,
    contender,
    ...outcomeOf(facts, stolen),
    takenMs,
    lostMs: stolen?.endMs ?? null,
    releasedMs: released?.error === null ? released.atMs : null,
    tries: [...tries],
  };
}

export const noNfsLock: NfsLock = {
  holder: null,
  contender: null,
  outcome: 'none',
  reason: 'the clients mount no NFS, so they hold no lock there',
  takenMs: null,
  lostMs: null,
  releasedMs: null,
  tries: [],
};

function grantedWhileHeld({ tries, takenMs, holderEndedMs, mountOptions }: LockFacts): LockTry | undefined {
  if (takenMs === null || localLockOption(mountOptions) !== undefined) return undefined;
  return tries.find(
    (each) => each.result === 'granted' && each.startMs > takenMs && each.endMs < (holderEndedMs ?? Infinity),
  );
}

function outcomeOf(facts: LockFacts, stolen: LockTry | undefined): Pick<NfsLock, 'outcome' | 'reason'> {
  const { holder, takenMs, takeError, holderEndedMs, tries, lastTry, released, tryAfterRelease } = facts;
  const contender = facts.contender ?? 'another client';
  const unknown = (reason: string): Pick<NfsLock, 'outcome' | 'reason'> => ({ outcome: 'unknown', reason });
  const local = localLockOption(facts.mountOptions);
  if (local !== undefined)
    return { outcome: 'local', reason: `not held on the server: ${holder} mounts the export with ${local}` };
  if (takenMs === null) return unknown(`${holder} did not get it: ${takeError ?? 'no answer came'}`);
  if (stolen !== undefined)
    return {
      outcome: 'lost',
      reason: `${contender} got it at ${inSeconds(stolen.endMs)}, while ${holder} held it since ${inSeconds(takenMs)}`,
    };
  if (holderEndedMs !== null)
    return unknown(`the program on ${holder} that held the lock exited at ${inSeconds(holderEndedMs)}`);
  if (facts.contender === null) return unknown('there is no other client that could try to get it');
  if (facts.contenderEndedMs !== null && tryAfterRelease === null)
    return unknown(
      `the program on ${contender} that was requesting the lock exited at ${inSeconds(facts.contenderEndedMs)}`,
    );
  if (lastTry === null) return unknown(`${contender} got no reply to its last lock request`);
  if (lastTry.result !== 'refused')
    return unknown(`the last lock request from ${contender} ended with ${lastTry.result}`);
  if (released === null) return unknown(`${holder} did not answer the request to release it`);
  if (released.error !== null)
    return { outcome: 'lost', reason: `${holder} could not release it: ${released.error}` };
  if (tryAfterRelease?.result !== 'granted')
    return unknown(
      `the second client did not get it even after the first one had released it (${tryAfterRelease?.result ?? 'no answer'})`,
    );
  const refused = tries.filter((each) => each.result === 'refused').length;
  return {
    outcome: 'kept',
    reason: `${contender} was refused ${refused} times, last at ${inSeconds(lastTry.endMs)}, and got it once ${holder} had released it`,
  };
}

/** The option that keeps locks on the client (nfs(5)); undefined if locks are held on the server. */
export function localLockOption(mountOptions: string | null): string | undefined {
  const options = (mountOptions ?? '').split(',');
  return options.find((option) => ['nolock', 'local_lock=all', 'local_lock=posix'].includes(option));
}
