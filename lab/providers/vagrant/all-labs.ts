import { readdir, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { z } from 'zod';
import { stateFolder } from '../../util/files/state-folder.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import { readJson } from '../../util/input/strict-schema.ts';
import { shortHash } from '../../util/ids/short-hash.ts';

/**
 * Returns the folder that lists all of this user's Vagrant labs. Like their machines, it must survive a
 * reboot of the host.
 */
function indexDirectory(): string {
  return join(stateFolder(process.env), 'vagrant-labs');
}

const Entry = z.strictObject({ directory: z.string(), provider: z.enum(['virtualbox', 'libvirt']) });
export type VagrantLabEntry = z.infer<typeof Entry>;

export function entryFile(directory: string): string {
  const hash = shortHash(resolve(directory), 16);
  return join(indexDirectory(), `${hash}.json`);
}

export async function rememberLab(entry: VagrantLabEntry): Promise<void> {
  await makeFolder(indexDirectory(), { mode: 0o700 });
  await writeFile(
    entryFile(entry.directory),
    `${JSON.stringify({ ...entry, directory: resolve(entry.directory) })}\n`,
  );
}

export async function forgetLab(directory: string): Promise<void> {
  await rm(entryFile(directory), { force: true });
}

export async function knownVagrantLabs(): Promise<VagrantLabEntry[]> {
  const names = await readdir(indexDirectory()).catch(() => []);
  const entries = await Promise.all(names.map((name) => readJson(join(indexDirectory(), name), Entry)));
  return entries.filter((entry) => entry !== undefined);
}
