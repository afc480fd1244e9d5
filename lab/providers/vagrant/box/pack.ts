import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { InterruptedError } from '../../../util/errors.ts';
import type { Progress } from '../../../util/progress.ts';
import { bootCode } from '../../qemu/image-content.ts';
import { changeFileSystem, debugfs } from './change-filesystem.ts';
import { bootLinks, boxChanges } from './changes.ts';
import { boxFormat, type BoxProvider } from './formats.ts';
import { beforeFirstPartition, firstSector, sectorBytes } from './partition.ts';
import { runTool } from './run-tool.ts';

const mib = 2 ** 20;
const gib = 2 ** 30;
const partition = 'partition.raw';
const disk = 'disk.raw';
const tar = 'box.tar';

export interface Packing {
  /** File system of the image: ext4 without a partition table. It is not modified. */
  image: string;
  provider: BoxProvider;
  /** The host name of a machine until Vagrant sets one. */
  hostName: string;
  /** An empty folder for temporary files, on the same disk as the box. */
  work: string;
  /** The path of the box file to write. */
  target: string;
}

/**
 * Makes a `.box` of an image: a compressed bootable disk with the metadata that its provider needs.
 * @returns SHA-256 of the box, as 64 hex digits
 * @throws HostError, InterruptedError
 */
export async function packBox(packing: Packing, progress: Progress, signal: AbortSignal): Promise<string> {
  const { work, provider, hostName, target } = packing;
  const diskBytes = await progress.step('create a bootable disk', () => makeDisk(packing, signal));
  const format = boxFormat(provider, hostName, diskBytes);
  await progress.step(`compress the disk as ${format.disk}`, () =>
    runTool(['qemu-img', 'convert', '-f', 'raw', ...format.conversion, disk, format.disk], {
      cwd: work,
      signal,
    }),
  );
  await rm(join(work, disk));
  for (const [name, text] of Object.entries(format.texts)) await writeFile(join(work, name), text);
  return await progress.step('pack the box', () =>
    archive(work, [...Object.keys(format.texts), format.disk], target, signal),
  );
}

/**
 * Creates a bootable raw disk and returns its size in bytes. The size is rounded up to whole GiB, which
 * vagrant-libvirt requires.
 */
async function makeDisk({ image, hostName, work }: Packing, signal: AbortSignal): Promise<number> {
  await runTool(['cp', '--sparse=always', '--reflink=auto', '--', image, partition], { cwd: work, signal });
  const read = (commands: string[]): Promise<void> => debugfs([], partition, commands, { cwd: work, signal });
  // This fails if a file that GRUB needs is missing.
  await read(Object.values(bootLinks).map((path) => `stat ${path}`));
  await changeFileSystem(work, partition, boxChanges(hostName), signal);
  await read([`dump ${bootCode.sector} boot.img`]);
  await read([`dump ${bootCode.core} core.img`]);
  const bootSector = await readFile(join(work, 'boot.img'));
  const core = await readFile(join(work, 'core.img'));
  const { size: partitionBytes } = await stat(join(work, partition));
  const diskBytes = Math.ceil((partitionBytes + firstSector * sectorBytes) / gib) * gib;
  await writeFile(join(work, disk), beforeFirstPartition(bootSector, core, partitionBytes));
  await truncate(join(work, disk), diskBytes);
  const seek = `seek=${(firstSector * sectorBytes) / mib}`;
  const operands = [`if=${partition}`, `of=${disk}`, 'bs=1M', seek, 'conv=sparse,notrunc', 'status=none'];
  await runTool(['dd', ...operands], { cwd: work, signal });
  await rm(join(work, partition));
  return diskBytes;
}

/**
 * Packs files into a tar archive with a gzip header. The archive is not compressed, because the disk, which
 * is nearly all of it, is compressed already.
 * @returns SHA-256 of the archive
 */
async function archive(
  folder: string,
  names: readonly string[],
  target: string,
  signal: AbortSignal,
): Promise<string> {
  const owner = ['--owner=0', '--group=0', '--numeric-owner', '--mode=0644'];
  await runTool(['tar', '--create', ...owner, `--file=${tar}`, '--', ...names], { cwd: folder, signal });
  for (const name of names) await rm(join(folder, name));
  const sha256 = createHash('sha256');
  async function* hashing(chunks: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
    for await (const chunk of chunks) {
      sha256.update(chunk);
      yield chunk;
    }
  }
  const source = createReadStream(join(folder, tar));
  try {
    await pipeline(source, createGzip({ level: 0 }), hashing, createWriteStream(target), { signal });
  } catch (error) {
    if (signal.aborted) throw new InterruptedError();
    throw error;
  }
  await rm(join(folder, tar));
  return sha256.digest('hex');
}
