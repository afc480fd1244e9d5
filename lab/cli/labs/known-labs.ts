import { existsSync } from 'node:fs';
import { readdir, readFile, rm } from 'node:fs/promises';
import { join, dirname, isAbsolute } from 'node:path';
import {
  labDirectory,
  readLabJson,
  readLabs,
  readUnfinishedJson,
  labsHome,
  type KnownLab,
  type LabDescription,
} from '../../run/cluster/lab-folder.ts';
import type { ProviderName } from '../../provider.ts';
import { runsOnQemu } from '../../providers/qemu/process.ts';
import { stateFolder } from '../../util/files/state-folder.ts';
import { replaceFile } from '../../util/files/files.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import type { CliContext } from '../program.ts';
import { shortHash } from '../../util/ids/short-hash.ts';
import { isVagrantfile } from '../../stack/vagrant-project.ts';

/** Returns the labs in `home`, a `.lab` folder, sorted by name and with their state. */
export async function listLabs(home: string): Promise<KnownLab[]> {
  return await readLabs(home, (lab) => isRunning(home, lab));
}

/**
 * Returns the names of the labs that have machines but no lab.json: their first start is under way, has
 * failed or was killed.
 */
export async function unfinishedLabs(home: string, wanted?: string): Promise<string[]> {
  const names: string[] = [];
  for (const name of await readdir(home).catch(() => []))
    if (!existsSync(join(home, name, 'lab.json')) && (await providerOfLab(home, name))) names.push(name);
  return names.filter((name) => name === (wanted ?? name));
}

/** Returns the unfinished labs that have a description, so that their machines can be reached. */
export async function describedUnfinishedLabs(
  home: string,
): Promise<Pick<KnownLab, 'description' | 'directory'>[]> {
  const labs = [];
  for (const name of await unfinishedLabs(home)) {
    const directory = labDirectory(home, name);
    const description = await readUnfinishedJson(directory);
    if (description !== undefined) labs.push({ description, directory });
  }
  return labs;
}

export function unfinishedNote(name: string): string {
  return `cluster ${name} is unfinished, and its machines may be running; if its start has failed or was interrupted, repeat it, or run 'lab down ${name}'`;
}

/** Returns the user's Vagrantfile, if the lab is a project of theirs. */
export function vagrantfileOf({ ownStack }: Pick<LabDescription, 'ownStack'>): string | undefined {
  return ownStack !== undefined && isVagrantfile(ownStack.file) ? ownStack.file : undefined;
}

/** Returns true if any machine of the lab is running. @throws LabError if the hypervisor reports an error */
export async function isRunning(
  home: string,
  lab: Pick<LabDescription, 'name' | 'provider' | 'ownStack'>,
): Promise<boolean> {
  const file = vagrantfileOf(lab);
  if (file !== undefined)
    return await (await import('../../own-vagrant/machines/life-cycle.ts')).isProjectRunning({ file });
  if (lab.provider === 'qemu') return await runsOnQemu(home, lab.name);
  const { runsOnVagrant } = await import('../../providers/vagrant.ts');
  const hypervisor =
    lab.provider === 'libvirt'
      ? (await import('../../providers/libvirt/hypervisor.ts')).libvirtHypervisor()
      : (await import('../../providers/virtualbox.ts')).installedHypervisor();
  return await runsOnVagrant(home, lab.name, hypervisor);
}

/**
 * Returns the provider of a lab's machines, even if the lab is only half built; undefined if its folder has
 * no machines.
 */
export async function providerOfLab(home: string, name: string): Promise<ProviderName | undefined> {
  const directory = labDirectory(home, name);
  const description = await readLabJson(directory);
  if (description !== undefined) return description.provider;
  if (existsSync(join(directory, 'machines.json'))) return 'qemu';
  const machines = join(directory, '.vagrant', 'machines');
  const nodes = await readdir(machines).catch(() => []);
  return (['virtualbox', 'libvirt'] as const).find((provider) =>
    nodes.some((node) => existsSync(join(machines, node, provider, 'id'))),
  );
}

/** Returns the folder of the index, which has one file for each working folder in which a lab was started. */
function indexFolder(env: NodeJS.ProcessEnv): string {
  return join(stateFolder(env), 'folders');
}

/**
 * Adds a home (a `.lab` folder, which holds labs) to the index, so that `lab prune` finds it from any working
 * folder.
 */
export async function rememberHome({ env }: Pick<CliContext, 'env'>, home: string): Promise<void> {
  const name = shortHash(home, 16);
  const file = join(indexFolder(env), name);
  try {
    if (existsSync(file)) return;
    await makeFolder(dirname(file), { mode: 0o700 });
    await replaceFile(file, `${home}\n`, { flush: false });
  } catch {
    // Ignore the error. At worst, `lab prune` will not find this lab when it is run from another folder.
  }
}

/**
 * Returns all existing `.lab` folders, from the working folder and from the index. Drops deleted ones from
 * the index.
 */
export async function knownHomes({ env, cwd }: Pick<CliContext, 'env' | 'cwd'>): Promise<string[]> {
  const index = indexFolder(env);
  const homes = new Set([labsHome(cwd)]);
  const names = (await readdir(index).catch(() => [])).filter((name) => /^[0-9a-f]{16}$/.test(name));
  for (const name of names) {
    const home = (await readFile(join(index, name), 'utf8').catch(() => '')).trimEnd();
    if (isAbsolute(home) && existsSync(home)) homes.add(home);
    else await rm(join(index, name), { force: true }).catch(() => undefined);
  }
  return [...homes].filter((home) => existsSync(home)).sort();
}
