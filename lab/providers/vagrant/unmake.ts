import { existsSync } from 'node:fs';
import { readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { silent } from '../../util/progress.ts';
import { Node } from '../../machines/topology.ts';
import { forgetLab } from './all-labs.ts';
import { vagrant, type VagrantOptions } from './command.ts';
import { stopFencing } from './fencing/client.ts';
import { fencingFiles } from './fencing/files.ts';
import { machineId, stateFile } from './state.ts';
import type { Hypervisor } from './hypervisor.ts';

/**
 * Returns the ids of all machines that Vagrant made in this folder, including nodes that the topology no
 * longer has.
 */
export async function existingMachines(directory: string, provider: Hypervisor['name']): Promise<string[]> {
  const nodes = await readdir(join(directory, '.vagrant', 'machines')).catch(() => []);
  const ids = await Promise.all(nodes.map((node) => machineId(directory, node, provider)));
  return ids.filter((id) => id !== undefined);
}

/**
 * Destroys the folder's machines with their disks, snapshots and networks, even if the Vagrantfile is gone.
 * Idempotent.
 * @throws HostError from Vagrant
 */
export async function destroyMachines(
  directory: string,
  { progress = silent, signal }: Partial<Pick<VagrantOptions, 'progress' | 'signal'>> = {},
): Promise<void> {
  await stopFencing(directory);
  await rm(join(directory, 'snapshots'), { recursive: true, force: true });
  const folders = await readdir(join(directory, '.vagrant', 'machines')).catch(() => []);
  // Skip folders that are not valid node names, because the names go into Ruby code unescaped.
  const nodes = folders.filter((name) => Node.shape.name.safeParse(name).success);
  if (nodes.length > 0) {
    const file = join(directory, 'Vagrantfile');
    if (!existsSync(file)) await writeFile(file, minimalVagrantfile(nodes));
    await vagrant(['destroy', '--force'], { cwd: directory, progress, signal, timeoutMs: 10 * 60_000 });
  }
  // Delete the state file only after the machines. Without this file, the next `up` would mistake provisioned
  // machines for new ones.
  await rm(join(directory, stateFile), { force: true });
  for (const folder of [join(directory, 'nodes'), fencingFiles(directory).folder])
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
}

/** Returns a minimal Vagrantfile. Vagrant only destroys machines that a Vagrantfile defines. */
function minimalVagrantfile(nodes: readonly string[]): string {
  return [
    "Vagrant.configure('2') do |config|",
    "  config.vm.box = 'none'",
    ...nodes.map((name) => `  config.vm.define "${name}"`),
    'end',
    '',
  ].join('\n');
}

/** Removes a Vagrant project folder and its machines. */
export async function removeProject(folder: string): Promise<void> {
  await destroyMachines(folder);
  await rm(folder, { recursive: true, force: true });
  await forgetLab(folder);
}
