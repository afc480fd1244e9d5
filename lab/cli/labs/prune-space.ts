import { existsSync } from 'node:fs';
import { readdir, realpath, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { cacheFolder } from '../../machines/host/folders.ts';
import { openFiles, spaceOf } from '../../util/files/disk-usage.ts';
import type { CliContext } from '../program.ts';
import { knownHomes, isRunning, providerOfLab } from './known-labs.ts';
import { qemuProvider } from '../../providers/qemu.ts';
import { failedLogsDirectory, labDirectory, withLock } from '../../run/cluster/lab-folder.ts';
import { lockPurpose } from '../../util/files/file-lock.ts';
import { backingFiles } from '../../providers/qemu/disk-chain.ts';
import { stateOfBuild } from '../../util/files/cached-build.ts';
import { explainSystemError } from '../../util/errors.ts';

interface DiskUsage {
  path: string;
  bytes: number;
  usedAt: Date;
  /**
   * Why it cannot be deleted, e.g. `running` or `needed by <folder of a cluster>`; null if nothing uses it.
   */
  inUse: string | null;
}

/** A cluster of the QEMU provider with its disks, in any folder of this user. */
export interface SavedCluster extends DiskUsage {
  /** The `.lab` folder that contains the cluster. */
  home: string;
  name: string;
}

/** A cached system image, base machine or Vagrant box. If it is deleted, lab rebuilds it on demand. */
export interface CachedImage extends DiskUsage {
  kind: string;
}

interface SpaceRequest {
  frozen: boolean;
  images: boolean;
  /** Selects only clusters that were last used, and images that were built, at least this many days ago. */
  olderThanDays: number | undefined;
  /** If false, the selected clusters and images are only listed, not deleted. */
  remove: boolean;
}

type WithDecision<T> = T & {
  /** True if the item is selected and unused. It is then deleted, unless this is a dry run. */
  remove: boolean;
};

export interface Space {
  frozen: WithDecision<SavedCluster>[];
  images: WithDecision<CachedImage>[];
}

/**
 * Lists the frozen clusters of all folders and the cached images, and deletes the selected ones. Anything in
 * use is kept.
 */
export async function pruneSpace(context: CliContext, request: SpaceRequest): Promise<Space> {
  const now = Date.now();
  const willBeDeleted = (isRequested: boolean, { inUse, usedAt }: DiskUsage): boolean =>
    isRequested && inUse === null && now - usedAt.getTime() >= (request.olderThanDays ?? 0) * 86_400_000;
  const clusters = await savedClusters(await knownHomes(context));
  const frozen = clusters.map((each) => ({ ...each, remove: willBeDeleted(request.frozen, each) }));
  for (const each of frozen)
    if (request.remove && each.remove)
      each.remove = await explainSystemError(`cannot delete ${each.path}`, deleteCluster(each));
  const keptClusters = frozen.filter((each) => !each.remove);
  const found = await cachedImages(cacheFolder(context.env), keptClusters);
  const images = found.map((each) => ({ ...each, remove: willBeDeleted(request.images, each) }));
  for (const each of images)
    if (request.remove && each.remove)
      await explainSystemError(`cannot delete ${each.path}`, deleteImage(each));
  return { frozen, images };
}

/**
 * Lists the QEMU clusters in these folders. Vagrant clusters are skipped, because the hypervisor manages
 * their disks.
 */
async function savedClusters(homes: readonly string[]): Promise<SavedCluster[]> {
  const open = await openFiles();
  const clusters: SavedCluster[] = [];
  for (const home of homes)
    for (const name of (await readdir(home).catch(() => [])).sort()) {
      const path = labDirectory(home, name);
      if ((await providerOfLab(home, name)) !== 'qemu') continue;
      const stats = await stat(path).catch(() => undefined);
      if (stats === undefined) continue;
      const bytes = await spaceOf(path);
      const inUse = await whyInUse(home, name, open);
      clusters.push({ home, name, path, bytes, usedAt: stats.mtime, inUse });
    }
  return clusters;
}

/** Deletes a frozen cluster with its snapshot, disks and keys. @returns false if it was started meanwhile */
async function deleteCluster({ home, name, path }: SavedCluster): Promise<boolean> {
  if (!existsSync(path)) return true;
  return await withLock(path, 'deleting it', async () => {
    if (await isClusterRunning(home, name, await openFiles())) return false;
    await qemuProvider({ home }).destroy(name, { purge: true });
    await rm(failedLogsDirectory(home, name), { recursive: true, force: true });
    return true;
  });
}

async function whyInUse(home: string, name: string, open: ReadonlySet<string>): Promise<string | null> {
  const busyWith = await lockPurpose(join(labDirectory(home, name), 'lock'));
  if (busyWith !== undefined) return busyWith;
  return (await isClusterRunning(home, name, open)) ? 'running' : null;
}

/**
 * Also checks for open files, because `isRunning` misses clusters started with another XDG_RUNTIME_DIR, e.g.
 * by cron.
 */
async function isClusterRunning(home: string, name: string, open: ReadonlySet<string>): Promise<boolean> {
  if (await isRunning(home, { name, provider: 'qemu' })) return true;
  const path = labDirectory(home, name);
  const folder = `${await realpath(path).catch(() => path)}/`;
  return [...open].some((file) => file.startsWith(folder));
}

const kinds = { images: 'system image', bases: 'base machine', boxes: 'Vagrant box' } as const;
const deletionPrefix = '.removing-';

/**
 * Lists the images in the cache. An image is in use if a running or frozen cluster is based on it, or if a
 * process has it open. While a command uses a cluster or builds an image, all images count as in use.
 * @param clusters the clusters that are not being deleted
 */
async function cachedImages(cache: string, clusters: readonly SavedCluster[]): Promise<CachedImage[]> {
  const open = await openFiles();
  const users: { files: ReadonlySet<string>; why: string }[] = [];
  for (const { path } of clusters) users.push({ files: await backingFiles(path), why: `needed by ${path}` });
  users.push({ files: open, why: 'open in a running program' });
  const busy = clusters.find(({ inUse }) => inUse !== null && inUse !== 'running');
  let whyKeepAll = busy === undefined ? null : `kept while ${busy.path} is busy`;
  const images: CachedImage[] = [];
  for (const [folder, kind] of Object.entries(kinds))
    for (const entry of await readdir(join(cache, folder), { withFileTypes: true }).catch(() => [])) {
      if (!entry.isDirectory()) continue;
      const path = join(cache, folder, entry.name);
      const state = await stateOfBuild(join(cache, folder), entry.name);
      if (state === 'under way') {
        whyKeepAll ??= 'kept while an image is being built';
        continue;
      }
      const real = await realpath(path).catch(() => path);
      const user = users.find(({ files }) => [...files].some((file) => file.startsWith(`${real}/`)));
      images.push({
        kind: state === 'killed' || entry.name.startsWith(deletionPrefix) ? 'unfinished' : kind,
        path,
        bytes: await spaceOf(path),
        usedAt: (await stat(path).catch(() => undefined))?.mtime ?? new Date(),
        inUse: user?.why ?? null,
      });
    }
  return images.map((image) => ({ ...image, inUse: image.inUse ?? whyKeepAll }));
}

/** Renames the image before deleting it, so that a concurrent command cannot pick up a half-deleted image. */
async function deleteImage({ path }: CachedImage): Promise<void> {
  const name = basename(path);
  const renamed = join(dirname(path), name.startsWith(deletionPrefix) ? name : `${deletionPrefix}${name}`);
  await rm(renamed, { recursive: true, force: true }); // An interrupted deletion may have left it.
  if (renamed !== path) await rename(path, renamed);
  await rm(renamed, { recursive: true, force: true });
}
