import { randomBytes } from 'node:crypto';
import { constants, copyFile, link, readdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { qemuProvider } from '../../providers/qemu.ts';
import { healthyFile } from '../../run/inspection/inspect-lab.ts';
import { labDirectory } from '../../run/cluster/lab-folder.ts';
import { hostFailure } from '../../util/errors.ts';
import { holdLock, lockPurpose } from '../../util/files/file-lock.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import { healthySnapshot } from '../../run/cluster/up.ts';

const prefix = '.workers-';

/**
 * Creates the pool folder for the workers of one command, inside `home`. A "home" is a folder that holds
 * labs, normally `.lab/`. Each copy of a cluster gets its own home inside the pool folder.
 */
export async function openPoolFolder(home: string): Promise<{ folder: string; close: () => Promise<void> }> {
  await makeFolder(home, { mode: 0o700 });
  await removeOrphans(home);
  const folder = join(home, `${prefix}${randomBytes(4).toString('hex')}`);
  const lock = await holdLock(`${folder}.lock`, 'running scenarios side by side');
  await makeFolder(folder, { mode: 0o700 });
  return { folder, close: () => removePool(folder).finally(() => lock.release()) };
}

/** Removes the pool folders and machines that killed commands left behind. */
export async function removeOrphans(home: string): Promise<void> {
  const names = (await readdir(home).catch(() => [])).filter((name) => name.startsWith(prefix));
  for (const name of new Set(names.map((each) => each.split('.', 2).join('.')))) {
    const folder = join(home, name);
    if ((await lockPurpose(`${folder}.lock`)) === undefined) await removePool(folder);
  }
}

async function removePool(folder: string): Promise<void> {
  for (const entry of await readdir(folder).catch(() => [])) await removeHome(join(folder, entry));
  await rm(folder, { recursive: true, force: true, maxRetries: 3 });
}

/** Stops the machines of all labs in a home folder, and deletes the folder. */
export async function removeHome(home: string): Promise<void> {
  for (const name of await readdir(home).catch(() => []))
    await qemuProvider({ home }).destroy(name, { purge: false });
  await rm(home, { recursive: true, force: true, maxRetries: 3 });
}

/**
 * Copies a frozen cluster (a snapshot of the healthy cluster) into another home folder. The copy keeps the
 * name, because addresses, keys and random numbers are derived from it; a run on the copy therefore has the
 * same digest. Snapshot files never change, so they are hard-linked where possible.
 * @throws HostError, e.g. if the disk is full
 */
export async function copyFrozen(
  name: string,
  fromHome: string,
  toHome: string,
  snapshot = healthySnapshot,
): Promise<void> {
  const from = labDirectory(fromHome, name);
  const to = labDirectory(toHome, name);
  try {
    const folder = join('snapshots', snapshot);
    const files = (await readdir(join(from, folder))).map((file) => join(folder, file));
    for (const file of [...files, healthyFile, 'machines.json', 'lab.json']) {
      const source = join(from, file);
      const target = join(to, file);
      await makeFolder(dirname(target), { mode: 0o700 });
      await link(source, target).catch(() => copyFile(source, target, constants.COPYFILE_FICLONE));
    }
  } catch (error) {
    const hint = 'free some disk space, or use --jobs 1';
    throw hostFailure(`cannot copy cluster ${name} for a worker`, error, hint);
  }
}
