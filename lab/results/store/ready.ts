import { access, constants, statfs } from 'node:fs/promises';
import { HostError, messageOf } from '../../util/errors.ts';
import { makeFolder } from '../../util/make-folder.ts';

/** Enough for the records and logs of a few runs. */
const leastFreeBytes = 64 * 1024 * 1024;

/** Creates the results folder if necessary. @throws HostError if runs could not be saved there */
export async function makeReady(folder: string, leastBytes = leastFreeBytes): Promise<void> {
  let freeBytes: number;
  try {
    await makeFolder(folder);
    await access(folder, constants.W_OK);
    const { bavail, bsize } = await statfs(folder);
    freeBytes = bavail * bsize;
  } catch (error) {
    throw new HostError(
      `cannot save runs in ${folder}: ${messageOf(error)}`,
      'name another directory with --out',
      error,
    );
  }
  if (freeBytes >= leastBytes) return;
  const mib = (bytes: number): string => `${(bytes / 1_048_576).toFixed(0)} MiB`;
  throw new HostError(
    `cannot save runs in ${folder}: only ${mib(freeBytes)} are free; lab needs ${mib(leastBytes)}`,
    "delete old runs with 'lab prune', or name another directory with --out",
  );
}
