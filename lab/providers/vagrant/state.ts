import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import type { Topology } from '../../machines/topology.ts';
import { replaceFile } from '../../util/files/files.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import { readJson } from '../../util/input/strict-schema.ts';

/**
 * `.lab/<name>/vagrant.json`, which later commands read to reach the machines. It has mode 0600, as it holds
 * an SSH key.
 */
const VagrantState = z.strictObject({
  schema: z.literal(1),
  provider: z.enum(['virtualbox', 'libvirt']),
  /** Box and version of the guests; copied into the record of each run. */
  box: z.string(),
  /** Tool versions, e.g. `vagrant: 2.3.4`; copied into the record of each run. */
  versions: z.record(z.string(), z.string()),
  /** Key of the lab, with which root can log in on every node. */
  privateKey: z.string(),
  nodes: z.record(
    z.string(),
    z.strictObject({
      ssh: z.strictObject({ host: z.string(), port: z.int().min(1).max(65535) }),
      /** The SSH host key in .pub format, saved at the first login. */
      hostKey: z.string(),
      /** MAC address of each NIC of the topology. */
      macs: z.record(z.string(), z.string()),
    }),
  ),
});
export type VagrantState = z.infer<typeof VagrantState>;

export const stateFile = 'vagrant.json';

/** Returns undefined if not all machines were made, or if the topology has changed. */
export async function readState(
  directory: string,
  provider: VagrantState['provider'],
  topology: Topology,
): Promise<VagrantState | undefined> {
  const state = await readJson(join(directory, stateFile), VagrantState);
  const isComplete = topology.nodes.every(({ name, nics }) =>
    nics.every((nic) => state?.nodes[name]?.macs[nic.name] !== undefined),
  );
  return state?.provider === provider && isComplete ? state : undefined;
}

export async function writeState(directory: string, state: VagrantState): Promise<void> {
  await makeFolder(directory, { mode: 0o700 });
  await replaceFile(join(directory, stateFile), `${JSON.stringify(state, null, 2)}\n`, { mode: 0o600 });
}

/**
 * Reads the hypervisor's UUID for a node from Vagrant's state. Returns undefined if Vagrant has not created
 * the machine.
 */
export async function machineId(
  directory: string,
  node: string,
  provider: VagrantState['provider'],
): Promise<string | undefined> {
  const file = join(directory, '.vagrant', 'machines', node, provider, 'id');
  const id = (await readFile(file, 'utf8').catch(() => '')).trim();
  return /^[0-9a-f-]{36}$/.test(id) ? id : undefined;
}
