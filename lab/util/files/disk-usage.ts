import type { Stats } from 'node:fs';
import { lstat, readdir, readlink } from 'node:fs/promises';
import { join } from 'node:path';

/** Returns the `lstat` results of all files below a folder. Files that cannot be read are left out. */
export async function fileStatsIn(folder: string): Promise<Stats[]> {
  const entries = await readdir(folder, { withFileTypes: true, recursive: true }).catch(() => []);
  const files = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  const stats = await Promise.all(files.map((file) => lstat(file).catch(() => undefined)));
  return stats.filter((each) => each !== undefined);
}

/**
 * Returns the space that a folder takes on the disk. Holes in sparse files, such as disk images, do not
 * count.
 */
export async function spaceOf(folder: string): Promise<number> {
  return (await fileStatsIn(folder)).reduce((sum, { blocks }) => sum + blocks * 512, 0);
}

/** Formats a size, e.g. `812 MiB` or `1.9 GiB`. */
export function sizeInWords(bytes: number): string {
  const mib = bytes / 1_048_576;
  return mib < 1024 ? `${mib.toFixed(0)} MiB` : `${(mib / 1024).toFixed(1)} GiB`;
}

/**
 * Returns the files that running processes have open, as far as this user may see them. Empty on systems
 * without /proc.
 */
export async function openFiles(): Promise<Set<string>> {
  const processes = (await readdir('/proc').catch(() => [])).filter((name) => /^\d+$/.test(name));
  const files = await Promise.all(
    processes.map(async (pid) => {
      const folder = join('/proc', pid, 'fd');
      const descriptors = await readdir(folder).catch(() => []);
      return await Promise.all(descriptors.map((fd) => readlink(join(folder, fd)).catch(() => '')));
    }),
  );
  return new Set(files.flat().filter((file) => file.startsWith('/')));
}
