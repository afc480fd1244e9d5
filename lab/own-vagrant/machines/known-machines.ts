// What lab has found out about the machines of a project. It is stored, because Vagrant cannot say how to
// reach a machine that is down, and because `lab ssh` and `lab heal` must work then too.
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { addressOf, type Topology } from '../../machines/topology.ts';
import { labsHome } from '../../run/cluster/lab-folder.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { readOrEmpty, replaceFile } from '../../util/files/files.ts';
import { validJson } from '../../util/input/strict-schema.ts';
import { HostError } from '../../util/errors.ts';

const KnownMachine = z.strictObject({
  name: z.string(),
  /** The hypervisor's UUID. */
  id: z.string(),
  ssh: z.strictObject({ host: z.string(), port: z.int(), user: z.string(), identityFile: z.string() }),
  hostKey: z.string(),
  hostName: z.string(),
  bootId: z.string(),
  /** The NICs on which another machine can be. `name` is the hypervisor's, e.g. eth1. */
  nics: z.array(
    z.strictObject({ name: z.string(), guestName: z.string(), mac: z.string(), network: z.string() }),
  ),
  /** With their prefix lengths, and without loopback. */
  addresses: z.array(z.strictObject({ address: z.string(), nic: z.string() })),
  /** The lines of /proc/self/mountinfo. */
  mounts: z.array(z.string()),
  /** The paths at which Vagrant puts folders of the host. */
  syncedFolders: z.array(z.string()),
  /** The TCP ports on which it listens for other machines. */
  ports: z.array(z.int()),
  /** Those of the programs in survey.sh that it has. */
  programs: z.array(z.string()),
  /** True if a disk acknowledges writes before they are flushed. */
  hasWriteCache: z.boolean(),
});
export type KnownMachine = z.infer<typeof KnownMachine>;

const KnownMachines = z.strictObject({
  schema: z.literal(1),
  provider: z.enum(['virtualbox', 'libvirt']),
  accelerator: z.string(),
  /** The versions of the hypervisor, for the record of a run. */
  hostFacts: z.record(z.string(), z.string()),
  machines: z.array(KnownMachine),
});
export type KnownMachines = z.infer<typeof KnownMachines>;

type InFolder = Pick<VagrantProject, 'file'>;

/**
 * Returns lab's folder beside the Vagrantfile. Commands from all working folders share it. No lab can have its
 * name.
 */
export const stateFolderOf = ({ file }: InFolder): string => join(labsHome(dirname(file)), 'vagrant.project');

export const sshConfigOf = (project: InFolder): string => join(stateFolderOf(project), 'ssh-config');

const machinesFile = (project: InFolder): string => join(stateFolderOf(project), 'known-machines.json');

/** Returns undefined before the first `lab up`. */
export function readKnownMachines(project: InFolder): KnownMachines | undefined {
  return validJson(KnownMachines, readOrEmpty(machinesFile(project)));
}

export async function writeKnownMachines(project: InFolder, known: KnownMachines): Promise<void> {
  await replaceFile(machinesFile(project), `${JSON.stringify(known, null, 2)}\n`, { mode: 0o600 });
}

export function hasAddress({ addresses }: Pick<KnownMachine, 'addresses'>, wanted: string): boolean {
  return addresses.some(({ address }) => addressOf(address) === wanted);
}

/** Describes the machines for faults. They need no memory or processors of lab's planning, as they run already. */
export function topologyOf(machines: readonly KnownMachine[], servers: readonly string[]): Topology {
  const networks = new Map<string, string>();
  for (const { nics, addresses } of machines)
    for (const { network, guestName } of nics)
      networks.set(network, addresses.find(({ nic }) => nic === guestName)?.address ?? '');
  return {
    domain: '',
    networks: [...networks].map(([name, cidr]) => ({ name, cidr, purpose: 'from the Vagrantfile' })),
    nodes: machines.map(({ name, nics }) => ({
      name,
      role: servers.includes(name) ? 'server' : 'client',
      memoryMib: 0,
      cpus: 1,
      nics: nics.map(({ mac: _mac, ...nic }) => nic),
    })),
    serviceAddresses: [],
  };
}

/**
 * lab installs nothing.
 * @param what a fault or a scenario
 * @throws HostError if a machine lacks a program that it needs
 */
export function ensurePrograms(
  machines: readonly KnownMachine[],
  needed: readonly string[],
  what: string,
): void {
  for (const { name, programs } of machines) {
    const missing = [...new Set(needed)].filter((each) => !programs.includes(each));
    if (missing.length > 0)
      throw new HostError(
        `${name} lacks ${missing.join(' and ')}, which ${what} needs`,
        'let the Vagrantfile install the packages perl, nftables and iproute2; ' +
          'halts, power cuts, reboots, freezes and cut cables need none of them',
      );
  }
}
