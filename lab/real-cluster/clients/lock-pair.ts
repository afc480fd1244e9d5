import { localLockOption } from '../../run/writers/nfs-lock.ts';
import type { WritingClient } from './client.ts';

export type LockPair = { holder: WritingClient; contender: WritingClient } | { whyNot: string };

/** SMB's `nobrl` keeps locks on the client, as `nolock` does for NFS. */
function localLocksOf({ folder: { mount } }: WritingClient): string | undefined {
  return localLockOption(mount.options.join(',')) ?? mount.options.find((option) => option === 'nobrl');
}

/**
 * Chooses two clients for the lock test. Two programs on one machine would only test its own kernel.
 * @param readers for each client, the other clients that see its folder
 */
export function lockPairOf(readers: ReadonlyMap<WritingClient, readonly WritingClient[]>): LockPair {
  const locksOnServer = (client: WritingClient): boolean => localLocksOf(client) === undefined;
  for (const [holder, others] of readers) {
    const contender = others.find(locksOnServer);
    if (locksOnServer(holder) && contender !== undefined) return { holder, contender };
  }
  const local = [...readers.keys()].find((client) => !locksOnServer(client));
  if (local !== undefined)
    return {
      whyNot: `${local.name} mounts with ${localLocksOf(local) ?? ''}, so its locks never reach the server`,
    };
  return { whyNot: 'that needs a second client of the same folder' };
}
