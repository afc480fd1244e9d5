import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { generateKeyPair } from '../../machines/ssh.ts';
import type { PackageSource } from '../../machines/platforms/package-source.ts';
import type { Platform } from '../../machines/platforms/platform.ts';
import { cachedBuild } from '../../util/files/cached-build.ts';
import { HostError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import { shellQuote as q } from '../../util/programs/shell-quote.ts';
import { bootFiles, guestFiles, guestSetup, leftOut, rootLabel } from './image-content.ts';
import { hostAptFiles, mmdebstrap } from './mmdebstrap.ts';
import { publicSources } from './package-archive.ts';
import { cacheDirectory, makePrivateFolder } from './paths.ts';
import { writeOverlay } from './overlay.ts';
import { ownPackageHooks } from './own-packages.ts';
import { shortHash } from '../../util/ids/short-hash.ts';
import { readJson } from '../../util/input/strict-schema.ts';

/** Increase this to force a rebuild after a change that the hash in `imageId` does not cover. */
const builderVersion = 3;
const diskMib = 3072;

/**
 * A hook writes `dpkgOptions` to this file. mmdebstrap's own --dpkgopt is slow: it filters each essential
 * package in Python.
 */
const dpkgSettings = '/etc/dpkg/dpkg.cfg.d/lab-build';
const dpkgOptions = [
  ...leftOut.map((path) => `path-exclude=${path}`),
  'path-include=/usr/share/doc/*/copyright',
  // The tree is thrown away after a crash, so dpkg need not flush each file.
  'force-unsafe-io',
];

export interface Image {
  /** The hash of the image's definition, followed by the id of this build. */
  id: string;
  disk: string;
  kernel: string;
  initrd: string;
  /** SSH key for root. It works until a clone is given the key of its own lab. */
  privateKey: string;
  /** Host key of the image, as in a .pub file. */
  hostKey: string;
}

const ImageJson = z.strictObject({ privateKey: z.string(), hostKey: z.string() });

export function imageId({ image }: Platform): string {
  // A user's packages are hashed by their content, not by their path.
  const own = image?.own && { ...image.own, debs: image.own.debs.map(({ sha256 }) => sha256) };
  const definition = {
    builderVersion,
    diskMib,
    image: image && { ...image, own },
    files: guestFiles('', ''),
    leftOut,
    setup: guestSetup(),
  };
  return shortHash(JSON.stringify(definition), 16);
}

/** Returns the image of a platform, and builds it when the cache does not have it. */
export async function ensureImage(
  platform: Platform,
  progress: Progress,
  signal: AbortSignal,
  source: PackageSource = {},
): Promise<Image> {
  const id = imageId(platform);
  const images = join(cacheDirectory(), 'images');
  await makePrivateFolder(images);
  return await cachedBuild(
    {
      folder: images,
      id,
      // Machines that were frozen on top of an older build still need it, so each build has its own folder.
      target: `${id}-${Date.now().toString(36)}${randomBytes(3).toString('hex')}`,
      activity: 'building',
      what: `the ${platform.title} image`,
      title: `build the ${platform.title} image`,
      waitMs: 20 * 60_000,
      find: () => newestBuild(images, id),
      build: (folders, inner) => build(platform, source, folders, inner, signal),
    },
    progress,
    signal,
  );
}

export async function imageIsBuilt(cache: string, platform: Platform): Promise<boolean> {
  return (await newestBuild(join(cache, 'images'), imageId(platform))) !== undefined;
}

/**
 * Returns the newest build of an image; undefined if there is no build, or if one of its files is missing.
 */
async function newestBuild(images: string, id: string): Promise<Image | undefined> {
  const builds = (await readdir(images).catch(() => [])).filter((entry) => entry.startsWith(`${id}-`)).sort();
  const newest = builds.at(-1);
  if (newest === undefined) return undefined;
  const directory = join(images, newest);
  const files = {
    disk: join(directory, 'disk.raw'),
    kernel: join(directory, 'vmlinuz'),
    initrd: join(directory, 'initrd'),
  };
  const keys = await readJson(join(directory, 'image.json'), ImageJson);
  if (keys === undefined || !Object.values(files).every(existsSync)) return undefined;
  return { id: newest, ...files, ...keys };
}

async function build(
  platform: Platform,
  source: PackageSource,
  { work, out }: { work: string; out: string },
  progress: Progress,
  signal: AbortSignal,
): Promise<void> {
  const { image } = platform;
  if (image === undefined)
    throw new HostError(
      `there is no system image of ${platform.title}`,
      'use a Vagrant provider with your own box',
    );
  const loginKey = generateKeyPair('lab image');
  const hostKey = generateKeyPair('lab image host');
  const overlay = join(work, 'overlay');
  await writeOverlay(overlay, guestFiles(loginKey.publicKey, hostKey.privateKey));
  const setup = join(work, 'setup.sh');
  await writeFile(setup, guestSetup(), { mode: 0o755 });
  const modules = join(work, 'modules');
  await writeFile(modules, `${image.initrdModules.join('\n')}\n`);
  const tree = join(work, 'tree');
  await mkdir(tree);
  const publicList = join(work, 'public.list');
  await writeFile(publicList, `${publicSources(image.suite).join('\n')}\n`);
  const options = [
    '--variant=minbase',
    `--include=${image.packages.join(',')}`,
    // The first packages were extracted without the path filters. Empty these folders; dpkg unpacks those
    // packages again, with the filters.
    `--extract-hook=cd "$1" && rm -rf usr/share/doc/* usr/share/locale/* usr/share/man/* && printf '%s\\n' ${dpkgOptions.map(q).join(' ')} > .${dpkgSettings}`,
    `--setup-hook=mkdir -p "$1/etc/initramfs-tools/conf.d" && printf 'MODULES=list\\nCOMPRESS=gzip\\n' > "$1/etc/initramfs-tools/conf.d/lab" && install -m 644 ${q(modules)} "$1/etc/initramfs-tools/modules"`,
    ...(await ownPackageHooks(image.own, work)),
    ...(image.disabledUnits ?? []).map(
      (unit) => `--customize-hook=chroot "$1" systemctl disable ${q(unit)} || :`,
    ),
    `--customize-hook=rm ${[...hostAptFiles, dpkgSettings].map((path) => `"$1"${path}`).join(' ')} && rm -f "$1"/etc/apt/sources.list.d/* && install -m 644 ${q(publicList)} "$1/etc/apt/sources.list"`,
    `--customize-hook=cp -r --preserve=mode ${q(overlay)}/. "$1/" && cp ${q(setup)} "$1/setup.sh" && chroot "$1" /bin/sh /setup.sh && rm "$1/setup.sh"`,
    `--customize-hook=mv "$1"${bootFiles.kernel} ${q(join(out, 'vmlinuz'))} && mv "$1"${bootFiles.initrd} ${q(join(out, 'initrd'))}`,
    // A bind mount shows the tree without /proc, /sys and /dev, which are mounted in it now.
    // metadata_csum_seed, a default of newer mke2fs releases, is disabled because GRUB 2.06 may refuse it.
    `--customize-hook=rm -rf "$1"/var/lib/apt/lists/* "$1"/var/cache/apt/*.bin "$1"/var/cache/apt/archives/*.deb && mount --bind "$1" ${q(tree)} && mke2fs -q -t ext4 -L ${rootLabel} -O ^metadata_csum_seed -E nodiscard -d ${q(tree)} ${q(join(out, 'disk.raw'))} ${diskMib}M && umount ${q(tree)}`,
  ];
  await mmdebstrap(
    { suite: image.suite, source, work, options, log: join(out, 'build.log') },
    progress,
    signal,
  );
  const keys: z.infer<typeof ImageJson> = { privateKey: loginKey.privateKey, hostKey: hostKey.publicKey };
  await writeFile(join(out, 'image.json'), JSON.stringify(keys), { mode: 0o600 });
}
