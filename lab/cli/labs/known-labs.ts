import { existsSync } from 'node:fs';
import { readdir, readFile, rm } from 'node:fs/promises';
import { join, dirname, isAbsolute } from 'node:path';
import { createHash } from 'node:crypto';
import { LabError } from '../../util/errors.ts';
import { labDirectory, readDescription, readLabs, labsHome, type KnownLab } from '../../run/lab-folder.ts';
import type { ProviderName } from '../../provider.ts';
import { runsOnQemu } from '../../providers/qemu/running.ts';
import { stateFolder } from '../../machines/host/folders.ts';
import { replaceFile } from '../../util/files.ts';
import { makeFolder } from '../../util/make-folder.ts';
import type { CliContext } from '../program.ts';

/** Returns the labs in a folder, sorted by name, with their state. */
export async function listLabs(home: string): Promise<KnownLab[]> {
  return await readLabs(home, (lab) => isRunning(home, lab));
}

/** Returns true if any machine of the lab is running. */
export async function isRunning(
  home: string,
  lab: { name: string; provider: ProviderName },
): Promise<boolean> {
  if (lab.provider === 'qemu') return await runsOnQemu(home, lab.name);
  const { runsOnVagrant } = await import('../../providers/vagrant.ts');
  const hypervisor =
    lab.provider === 'libvirt'
      ? (await import('../../providers/libvirt/hypervisor.ts')).libvirtHypervisor()
      : (await import('../../providers/virtualbox.ts')).installedHypervisor();
  try {
    return await runsOnVagrant(home, lab.name, hypervisor);
  } catch (error) {
    // If the hypervisor does not respond, its machines cannot be reached and count as stopped.
    if (error instanceof LabError) return false;
    throw error;
  }
}

/** The provider whose machines a lab's folder holds, half-made ones included; undefined when it holds none. */
export async function providerOfLab(home: string, name: string): Promise<ProviderName | undefined> {
  const directory = labDirectory(home, name);
  const description = await readDescription(directory);
  if (description !== undefined) return description.provider;
  if (existsSync(join(directory, 'machines.json'))) return 'qemu';
  const machines = join(directory, '.vagrant', 'machines');
  const nodes = await readdir(machines).catch(() => []);
  return (['virtualbox', 'libvirt'] as const).find((provider) =>
    nodes.some((node) => existsSync(join(machines, node, provider, 'id'))),
  );
}

/** One file for each working folder in which a lab was started. */
function indexFolder(env: NodeJS.ProcessEnv): string {
  return join(stateFolder(env), 'folders');
}

/** Remembers a folder of labs for `lab prune`, which finds them from everywhere. */
export async function rememberHome({ env }: Pick<CliContext, 'env'>, home: string): Promise<void> {
  const name = createHash('sha256').update(home).digest('hex').slice(0, 16);
  const file = join(indexFolder(env), name);
  try {
    if (existsSync(file)) return;
    await makeFolder(dirname(file), { mode: 0o700 });
    await replaceFile(file, `${home}\n`, { flush: false });
  } catch {
    // The lab works without this entry; only `lab prune` in other folders misses it.
  }
}

/** Returns all folders of labs that still exist: that of the working folder, and the remembered ones. Forgets the others. */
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
