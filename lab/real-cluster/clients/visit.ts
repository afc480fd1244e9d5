import { posix } from 'node:path';
import { LabError, ignoring } from '../../util/errors.ts';
import { hexToken } from '../../util/ids/lab-token.ts';
import { hostClock } from '../../util/time/lab-clock.ts';
import type { Access } from '../access/channel.ts';
import type { Target } from '../targets.ts';
import { startKeeper, type Keeper } from './keeper.ts';
import { clientScript } from './prepare-client.ts';

/** lab's stay on a client, from the first connection to the removal of its folders. */
export interface Visit {
  target: Target;
  keeper: Keeper;
  /** The name of the folder that the client may create below its target. */
  folderName: string;
  /** Ends everything that lab has started there. Returns a sentence for each thing that may be left. */
  leave(): Promise<string[]>;
}

/** How long the removal of a folder may take. It hangs as long as the storage is down. */
const cleanupSeconds = 20;
/** The keeper needs up to this much longer to end its jobs, and to say so. */
const marginSeconds = 20;

/** @throws HostError if the client cannot be reached, or cannot run the writers */
export async function visitClient(
  access: Access,
  target: Target,
  offlineSeconds: number,
  signal: AbortSignal,
): Promise<Visit> {
  const keeper = await startKeeper(access, target.destination, offlineSeconds, signal);
  const folderName = `lab-measure-${hexToken('folder', 8)}`;
  // The keeper learns of the folder before it exists, so that it is removed whenever lab dies.
  const ownFolders = target.kind === 'folder' ? [posix.join(target.path, folderName)] : [];
  const remaining = removeAtEnd(keeper, ownFolders);
  const leave = async (): Promise<string[]> => {
    const hasEnded = await endInTime(keeper);
    const left = hasEnded
      ? remaining()
      : await removeOnNewVisit(access, target, [keeper.folder, ...remaining()]);
    const where = target.destination ?? 'this machine';
    return [
      ...left.map((folder) => `lab could not remove the folder ${folder} on ${where}; please do that.`),
      ...keeper.stuckPids.map(
        (pid) =>
          `The process ${pid} on ${where} was blocked in the kernel. It ends when the storage answers.`,
      ),
    ];
  };
  return { target, keeper, folderName, leave };
}

/** Returns a function that lists the folders whose removal the keeper has not confirmed. */
function removeAtEnd(keeper: Keeper, folders: readonly string[]): () => string[] {
  const confirmations: string[] = [];
  if (folders.length > 0)
    keeper.atEnd(clientScript('remove-folders.pl', ...folders), {
      onLine: (line) => void confirmations.push(line),
    });
  return () => folders.filter((_, n) => !confirmations.includes(`removed ${n}`));
}

async function endInTime(keeper: Keeper): Promise<boolean> {
  const cancel = hostClock.after(1000 * (cleanupSeconds + marginSeconds), () => {
    keeper.giveUp('it did not answer');
  });
  return await keeper.end(cleanupSeconds).finally(cancel);
}

/**
 * Cleans up after a keeper that is gone, e.g. because its client has rebooted. Returns the folders that are
 * left.
 */
async function removeOnNewVisit(
  access: Access,
  { destination }: Target,
  folders: string[],
): Promise<string[]> {
  const signal = AbortSignal.timeout(1000 * marginSeconds);
  const keeper = await startKeeper(access, destination, cleanupSeconds, signal).catch(ignoring(LabError));
  if (keeper === null) return folders;
  const remaining = removeAtEnd(keeper, folders);
  const hasEnded = await endInTime(keeper);
  return hasEnded ? remaining() : [...remaining(), keeper.folder];
}
