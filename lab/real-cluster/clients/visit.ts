import { posix } from 'node:path';
import { LabError, ignoring } from '../../util/errors.ts';
import { hexToken } from '../../util/ids/lab-token.ts';
import { hostClock } from '../../util/time/lab-clock.ts';
import type { Access } from '../access/channel.ts';
import type { Target } from '../targets.ts';
import { startKeeper, type Keeper } from './keeper.ts';
import { clientScript, prepareClient, type Client } from './prepare-client.ts';
import { formatDuration } from '../../util/time/duration.ts';

/** lab's stay on a client, from the first connection to the removal of its folders. */
export interface Visit {
  keeper: Keeper;
  /** The name of the folder that the client may create below its target. */
  folderName: string;
  /** Shows that the client can use its target, and creates the folder. @throws HostError if it cannot */
  prepare(signal: AbortSignal): Promise<Client>;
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
  const path = target.kind === 'folder' ? posix.join(target.path, folderName) : undefined;
  const removeOwnFolder = (parentIdentity: string): (() => Folder[]) =>
    removeAtEnd(keeper, path === undefined ? [] : [{ path, parentIdentity }]);
  // The keeper learns of the folder before it exists, so that it is removed whenever lab dies.
  let remaining = removeOwnFolder('');
  const where = target.destination ?? 'this machine';

  const leaveFolders = async (): Promise<string[]> => {
    const notRemoved = ({ path }: Folder): string =>
      `lab could not remove the folder ${path} on ${where}; please do that.`;
    if (await endInTime(keeper)) return remaining().map(notRemoved);
    const folders = [privateFolderOf(keeper), ...remaining()];
    const left = await removeOnNewVisit(access, target, folders);
    if (left !== undefined) return left.map(notRemoved);
    const paths = folders.map((each) => each.path).join(' and ');
    if (keeper.isOutOfSpace)
      return [`lab could not confirm that it has removed ${paths} on ${where}; please check that.`];
    return [
      `lab could not reach ${where} to clean up. Its writer and any command of yours may run there for up to ${formatDuration(offlineSeconds)}.`,
      `If they end by themselves, they remove ${paths} on ${where}; please check that.`,
    ];
  };
  return {
    keeper,
    folderName,
    prepare: async (signal) => {
      const client = await prepareClient(target, keeper, folderName, signal);
      remaining = removeOwnFolder(client.folder?.parentIdentity ?? '');
      return client;
    },
    leave: async () => [
      ...(await leaveFolders()),
      ...keeper.stuckPids.map(
        (pid) =>
          `The process ${pid} on ${where} was blocked in the kernel. It ends when the storage answers.`,
      ),
    ],
  };
}

interface Folder {
  path: string;
  /** The device and inode of its parent; empty if they are not known. */
  parentIdentity: string;
}

const privateFolderOf = ({ folder }: Keeper): Folder => ({ path: folder, parentIdentity: '' });

/** Returns a function that lists the folders whose removal the keeper has not confirmed. */
function removeAtEnd(keeper: Keeper, folders: readonly Folder[]): () => Folder[] {
  const confirmations: string[] = [];
  const args = folders.flatMap(({ path, parentIdentity }) => [path, parentIdentity]);
  if (folders.length > 0)
    keeper.atEnd(clientScript('remove-folders.pl', ...args), {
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
 * left; undefined if the client cannot be reached.
 */
async function removeOnNewVisit(
  access: Access,
  { destination }: Target,
  folders: Folder[],
): Promise<Folder[] | undefined> {
  const signal = AbortSignal.timeout(1000 * marginSeconds);
  const keeper = await startKeeper(access, destination, cleanupSeconds, signal).catch(ignoring(LabError));
  if (keeper === null) return undefined;
  const remaining = removeAtEnd(keeper, folders);
  const hasEnded = await endInTime(keeper);
  if (keeper.isOutOfSpace) return undefined;
  return hasEnded ? remaining() : [...remaining(), privateFolderOf(keeper)];
}
