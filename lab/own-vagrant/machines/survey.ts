import { readFile } from 'node:fs/promises';
import { z } from 'zod';
import { SshMachine } from '../../machines/ssh.ts';
import type { Hardware, Hypervisor, MachineId } from '../../providers/vagrant/hypervisor.ts';
import {
  nativePath,
  sshConfigIn,
  parseSshConfig,
  type VagrantAccess,
} from '../../providers/vagrant/ssh-config.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { awaitAll } from '../../util/concurrent.ts';
import { CommandError, HostError, InfrastructureError, UsageError, hostFailure } from '../../util/errors.ts';
import { readOrEmpty, replaceFile } from '../../util/files/files.ts';
import { validJson } from '../../util/input/strict-schema.ts';
import { guestScript } from '../../util/programs/guest-program.ts';
import { sshConfigOf, writeKnownMachines, type KnownMachine, type KnownMachines } from './known-machines.ts';
import { machineFile, runVagrant } from './vagrant.ts';

/**
 * Looks at the running machines, and stores what it finds. It changes nothing in them.
 * @throws UsageError if a snapshot could not undo a run; HostError if lab cannot log in
 */
export async function surveyMachines(
  project: VagrantProject,
  hypervisor: Hypervisor,
  ids: readonly MachineId[],
  signal: AbortSignal,
): Promise<KnownMachines> {
  const hardware = await awaitAll(ids.map((each) => usableHardwareOf(each, hypervisor)));
  const names = ids.map(({ node }) => node.name);
  const sshConfig = sshConfigIn(await runVagrant(project, ['ssh-config', ...names], { signal }));
  const accesses = parseSshConfig(sshConfig);
  const machines = await awaitAll(
    ids.map(async ({ id, node: { name } }, n): Promise<KnownMachine> => {
      const { output, ...login } = await askMachine(name, accesses.get(name), signal);
      const syncedFolders = syncedFoldersIn(machineFile(project, name, hypervisor.name, 'synced_folders'));
      return { name, id, ...login, syncedFolders, ...parseSurvey(output, hardware[n]?.nics ?? []) };
    }),
  );
  const known: KnownMachines = {
    schema: 1,
    provider: hypervisor.name,
    accelerator: await hypervisor.accelerator(ids[0]?.id ?? ''),
    hostFacts: await hypervisor.facts(),
    machines,
  };
  await replaceFile(sshConfigOf(project), `${sshConfig}\n`, { mode: 0o600 });
  await writeKnownMachines(project, known);
  return known;
}

async function usableHardwareOf(
  { id, node: { name } }: MachineId,
  hypervisor: Hypervisor,
): Promise<Hardware> {
  if ((await hypervisor.state(id)) === 'missing')
    throw new HostError(
      `Vagrant runs ${name}, but ${hypervisor.name} does not know the machine ${id}`,
      "if the Vagrantfile names a connection to libvirt, set LIBVIRT_DEFAULT_URI to it, e.g. 'qemu:///session'",
    );
  const hardware = await hypervisor.hardware(id);
  const bridged = hardware.nics.find(({ isBridged }) => isBridged);
  if (bridged !== undefined)
    throw new UsageError(
      `${name} has a NIC on a real network (${bridged.mac}), where two servers could fight over a real address`,
      'use private_network instead of public_network in the Vagrantfile',
    );
  if (hardware.unsaved.length > 0)
    throw new UsageError(
      `a snapshot could not undo what a run does to ${name}: ${hardware.unsaved.join('; ')}`,
      'give each machine disks of its own, in the format qcow2 or VDI; with libvirt, sync folders by rsync or NFS',
    );
  return hardware;
}

/** Returns a machine whose commands run as root. Vagrant checks no host key, so neither does lab. */
export function rootOn(
  name: string,
  { identityFile, ...login }: KnownMachine['ssh'],
  learn: (hostKey: string) => void = () => undefined,
): SshMachine {
  const endpoint = async () => ({
    ...login,
    privateKey: await readFile(nativePath(identityFile), 'utf8'),
    hostKey: { learn },
    // Any box may come, so the library's defaults apply.
    algorithms: {},
  });
  return new SshMachine(name, endpoint, { viaSudo: login.user !== 'root' });
}

/** Vagrant may list several keys, of which an older box accepts only one. */
async function askMachine(
  name: string,
  access: VagrantAccess | undefined,
  signal: AbortSignal,
): Promise<Pick<KnownMachine, 'ssh' | 'hostKey'> & { output: string }> {
  if (access === undefined) throw new InfrastructureError(`vagrant ssh-config does not list ${name}`);
  const { identityFile: firstKey, otherKeys, ...login } = access;
  let failure: unknown;
  for (const identityFile of [firstKey, ...otherKeys]) {
    const ssh = { ...login, identityFile };
    let hostKey = '';
    using machine = rootOn(name, ssh, (key) => (hostKey = key));
    try {
      const { stdout } = await machine.exec(guestScript(new URL('survey.sh', import.meta.url)), { signal });
      return { ssh, hostKey, output: stdout };
    } catch (error) {
      if (!(error instanceof InfrastructureError)) throw error;
      failure = error;
      if (error instanceof CommandError) break;
    }
  }
  throw hostFailure(
    `lab cannot run commands as root on ${name}`,
    failure,
    `'vagrant ssh ${name} -c "sudo -n true"' must work with a key, and without a jump host`,
  );
}

/** Parses the output of `ip -o address`. */
export function parseAddresses(output: string): KnownMachine['addresses'] {
  return [...output.matchAll(/^\d+: (\S+) +inet6? (\S+)/gm)].map(([, nic = '', address = '']) => ({
    address,
    nic,
  }));
}

type Surveyed = Omit<KnownMachine, 'name' | 'id' | 'ssh' | 'hostKey' | 'syncedFolders'>;

/** The local address of a socket in /proc/net/tcp or tcp6, if that is 127.x.x.x or ::1. */
const loopbackSocket = /^(?:\w{6}7F|0{24}01000000):/;

export function parseSurvey(output: string, cards: Hardware['nics']): Surveyed {
  const lines = output.split('\n');
  const valuesOf = (fact: string): string[] =>
    lines.filter((line) => line.startsWith(`${fact} `)).map((line) => line.slice(fact.length + 1));
  const pairs = valuesOf('nic').map((value) => value.split(' '));
  const guestNames = new Map(pairs.map(([guestName = '', mac]) => [mac, guestName]));
  const ports = valuesOf('socket')
    .filter((socket) => !loopbackSocket.test(socket))
    .map((socket) => Number.parseInt(socket.slice(-4), 16));
  return {
    hostName: valuesOf('name')[0] ?? '',
    bootId: valuesOf('boot')[0] ?? '',
    nics: cards.flatMap(({ name, mac, network }) => {
      const guestName = guestNames.get(mac);
      return network === undefined || guestName === undefined ? [] : { name, guestName, mac, network };
    }),
    addresses: parseAddresses(output),
    mounts: valuesOf('mount'),
    ports: [...new Set(ports)].toSorted((a, b) => a - b),
    programs: valuesOf('program'),
    hasWriteCache: valuesOf('cache').length > 0,
  };
}

/** Vagrant's file has the folders by their type, e.g. `rsync`, and then by their id. */
const SyncedFolders = z.record(
  z.string(),
  z.record(z.string(), z.object({ guestpath: z.string().nullish() })),
);

function syncedFoldersIn(file: string): string[] {
  const byType = Object.values(validJson(SyncedFolders, readOrEmpty(file)) ?? {});
  return byType.flatMap((folders) => Object.values(folders).flatMap(({ guestpath }) => guestpath ?? []));
}
