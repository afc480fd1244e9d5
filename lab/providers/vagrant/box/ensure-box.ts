import { stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { HostError } from '../../../util/errors.ts';
import { freeSpaceMib, imageSpaceMib } from '../../../machines/host/capacity.ts';
import { cachedBuild } from '../../../util/files/cached-build.ts';
import type { PackageSource } from '../../../machines/platforms/package-source.ts';
import type { Platform } from '../../../machines/platforms/platform.ts';
import type { Progress } from '../../../util/progress.ts';
import { ensureImage, imageIsBuilt, type Image } from '../../qemu/image.ts';
import { cacheDirectory, makePrivateFolder } from '../../qemu/paths.ts';
import { boxChanges } from './changes.ts';
import { boxFormat, type BoxProvider } from './formats.ts';
import { packBox } from './pack.ts';
import { readJson } from '../../../util/input/strict-schema.ts';
import { shortHash } from '../../../util/ids/short-hash.ts';

/** Increase this to force repacking after a change outside `boxChanges` and `boxFormat`, which are hashed. */
const packerVersion = 1;

/** The most space that packing a box needs at any time, temporary copies included. */
const boxSpaceMib = 2560;

const BoxJson = z.strictObject({
  /** Its name in Vagrant. It depends on the content and is the same for both providers. */
  name: z.string(),
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
  bytes: z.int().positive(),
});

export type PackedBox = z.infer<typeof BoxJson> & { file: string };

/**
 * Returns the cached Vagrant box of a platform. If there is none, packs the system image, which is built
 * first if needed.
 * @throws HostError when space is missing; InterruptedError, after removing partial files
 */
export async function ensureBox(
  platform: Platform,
  provider: BoxProvider,
  progress: Progress,
  signal: AbortSignal,
  packages?: PackageSource,
  freeMibIn = freeSpaceMib,
): Promise<PackedBox> {
  const cache = cacheDirectory();
  if (!(await imageIsBuilt(cache, platform)))
    requireDiskSpace(cache, boxSpaceMib + imageSpaceMib, freeMibIn(cache));
  const image = await ensureImage(platform, progress, signal, packages);
  return await boxOfImage(image, platform, provider, join(cache, 'boxes'), progress, signal, freeMibIn);
}

/**
 * Returns the name of a box. It has a hash of the image, the changes to the image, and the version of the
 * packer.
 */
export function boxName(image: Pick<Image, 'id'>, platform: Pick<Platform, 'name'>): string {
  const definition = [packerVersion, image.id, boxChanges(platform.name)];
  return `lab/${platform.name}-${shortHash(JSON.stringify(definition), 8)}`;
}

/**
 * Returns the box of an image, and packs it when the cache does not have it.
 * @param boxes folder of all boxes
 */
export async function boxOfImage(
  image: Pick<Image, 'id' | 'disk'>,
  platform: Pick<Platform, 'name' | 'title'>,
  provider: BoxProvider,
  boxes: string,
  progress: Progress,
  signal: AbortSignal,
  freeMibIn = freeSpaceMib,
): Promise<PackedBox> {
  const name = boxName(image, platform);
  // The hash of the disk format and metadata goes into the cache path but not the box name, which only
  // identifies the guest system.
  const formatHash = shortHash(JSON.stringify(boxFormat(provider, platform.name, 2 ** 30)), 8);
  const id = `${name.replace('lab/', '')}-${provider}-${formatHash}`;
  await makePrivateFolder(boxes);
  return await cachedBuild(
    {
      folder: boxes,
      id,
      target: id,
      activity: 'packing',
      what: `the box ${name} for ${provider}`,
      title: `pack the ${platform.title} box for ${provider}`,
      waitMs: 20 * 60_000,
      find: () => cachedBox(boxes, id, provider),
      build: async ({ work, out }, inner) => {
        requireDiskSpace(boxes, boxSpaceMib, freeMibIn(boxes));
        const target = join(out, `${provider}.box`);
        const packing = { image: image.disk, provider, hostName: platform.name, work, target };
        const sha256 = await packBox(packing, inner, signal).catch((error: unknown) => {
          if (error instanceof Error && 'code' in error && error.code === 'ENOSPC')
            throw diskSpaceError(boxes, boxSpaceMib, undefined, error);
          throw error;
        });
        const box: z.infer<typeof BoxJson> = { name, sha256, bytes: (await stat(target)).size };
        await writeFile(join(out, 'box.json'), JSON.stringify(box));
      },
    },
    progress,
    signal,
  );
}

/** Returns undefined if the box is not in the cache, or is incomplete. */
async function cachedBox(boxes: string, id: string, provider: BoxProvider): Promise<PackedBox | undefined> {
  const file = join(boxes, id, `${provider}.box`);
  const box = await readJson(join(boxes, id, 'box.json'), BoxJson);
  const found = await stat(file).catch(() => undefined);
  return box !== undefined && found?.size === box.bytes ? { file, ...box } : undefined;
}

function requireDiskSpace(folder: string, neededMib: number, freeMib: number): void {
  if (freeMib < neededMib) throw diskSpaceError(folder, neededMib, freeMib);
}

function diskSpaceError(folder: string, neededMib: number, freeMib?: number, cause?: unknown): HostError {
  return new HostError(
    `not enough disk space in ${folder}: packing a box needs ${neededMib} MiB, ` +
      (freeMib === undefined ? 'and the disk is full' : `${freeMib} MiB are free`),
    'free some space, or set XDG_CACHE_HOME to a folder on a larger disk',
    cause,
  );
}
