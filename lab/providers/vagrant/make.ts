import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { vagrantfile } from '../../../Vagrantfile.ts';
import type { Box } from '../../machines/platforms/box.ts';
import { hostFailure, CommandError, HostError, InfrastructureError } from '../../util/errors.ts';
import { generateKeyPair, SshMachine } from '../../machines/ssh.ts';
import type { Progress } from '../../util/progress.ts';
import type { LabRequest } from '../../provider.ts';
import { together } from '../../util/concurrent.ts';
import type { Node } from '../../machines/topology.ts';
import { vagrant, vagrantVersion } from './command.ts';
import { guestSetupCommand, macsCommand, parseMacs } from './guest-setup.ts';
import type { Hypervisor } from './hypervisor.ts';
import { nativePath, parseSshConfig, type VagrantAccess, sshConfigIn } from './ssh-config.ts';
import { writeState, type VagrantState } from './state.ts';
import { destroyMachines, existingMachines } from './unmake.ts';
import { replaceFile } from '../../util/files/files.ts';
import { makeFolder } from '../../util/files/make-folder.ts';

const upTimeoutMs = 60 * 60_000;
const bootTimeoutSeconds = 900;

export interface MakeContext {
  request: LabRequest;
  /** `.lab/<name>` */
  directory: string;
  hypervisor: Hypervisor;
  emulated: boolean;
  box: Box;
  progress: Progress;
  signal: AbortSignal;
}

/**
 * Creates the machines with `vagrant up` and enables root login. Resumes an earlier attempt if its
 * Vagrantfile was the same.
 */
export async function makeMachines(context: MakeContext): Promise<void> {
  const { request, directory, hypervisor, box, progress, signal } = context;
  const isBoxMadeByLab = box.url === undefined && box.name.startsWith('lab/');
  const text = vagrantfile({
    lab: request.name,
    topology: request.topology,
    platform: request.platform,
    provider: hypervisor.name,
    box,
    options: {
      accelerator: context.emulated ? 'tcg' : 'kvm',
      bootTimeoutSeconds,
      consoleDirectory: join(directory, 'nodes'),
      // A box that lab has packed or prepared already has all packages, so its machines need no Internet
      // access.
      internet: !isBoxMadeByLab,
    },
  });
  const file = join(directory, 'Vagrantfile');
  const earlierText = await readFile(file, 'utf8').catch(() => text);
  if (earlierText !== text && (await existingMachines(directory, hypervisor.name)).length > 0)
    await progress.step(
      'remove the old machines of this cluster, because its Vagrantfile has changed',
      (inner) => destroyMachines(directory, { progress: inner, signal }),
    );
  for (const { name } of request.topology.nodes)
    await makeFolder(join(directory, 'nodes', name), { mode: 0o700 });
  await replaceFile(file, text);
  await progress.step('vagrant up', (inner) =>
    vagrant(['up', `--provider=${hypervisor.name}`, '--no-provision'], {
      cwd: directory,
      progress: inner,
      signal,
      timeoutMs: upTimeoutMs,
    }),
  );
  await progress.step('allow root to log in on every node', () => allowRootLogin(context));
}

async function allowRootLogin(context: MakeContext): Promise<void> {
  const { request, directory, hypervisor, box, progress, signal } = context;
  // If OSTYPE names MSYS or Cygwin, Vagrant prints paths in their style, which Node.js cannot open.
  const env = { OSTYPE: '' };
  const messages = await vagrant(['ssh-config'], {
    cwd: directory,
    progress,
    signal,
    timeoutMs: 120_000,
    env,
  });
  const accesses = parseSshConfig(sshConfigIn(messages));
  const key = generateKeyPair(`lab ${request.name}`);
  const nodes = await together(
    request.topology.nodes.map((node) => async (inner) => {
      const access = accesses.get(node.name);
      if (access === undefined)
        throw new InfrastructureError(
          `vagrant ssh-config does not list ${node.name}`,
          'run vagrant status in the folder of the cluster',
        );
      return [node.name, await setUpNode(context, node, access, key.publicKey, inner)] as const;
    }),
    signal,
  );
  await writeState(directory, {
    schema: 1,
    provider: hypervisor.name,
    box: box.version === undefined ? box.name : `${box.name} ${box.version}`,
    versions: { vagrant: await vagrantVersion(directory) },
    privateKey: key.privateKey,
    nodes: Object.fromEntries(nodes),
  });
}

/**
 * Logs in as Vagrant's user to install the lab's key for root, and reads the node's host key and MAC
 * addresses.
 */
async function setUpNode(
  { request: { platform }, emulated }: MakeContext,
  node: Node,
  access: VagrantAccess,
  publicKey: string,
  signal: AbortSignal,
): Promise<VagrantState['nodes'][string]> {
  let hostKey: string | undefined;
  const { host, port, user, identityFile } = access;
  using machine = new SshMachine(node.name, async () => ({
    host,
    port,
    user,
    privateKey: await readFile(nativePath(identityFile), 'utf8'),
    hostKey: {
      learn: (key) => {
        hostKey = key;
      },
    },
    ...(platform.ssh === undefined ? {} : { algorithms: platform.ssh }),
  }));
  try {
    await machine.exec(guestSetupCommand(publicKey, { emulated }), { timeoutMs: 120_000, signal });
  } catch (error) {
    // The first line of the message is the command, and the rest is its error output.
    if (!(error instanceof CommandError && /\n.*\bsudo/.test(error.message))) throw error;
    const hint = 'use a box whose Vagrant user may run sudo without a password';
    throw hostFailure(`${node.name}: ${user} cannot become root`, error, hint);
  }
  const { stdout } = await machine.exec(macsCommand(node.nics.map((nic) => nic.name)), { signal });
  const macs = parseMacs(stdout);
  const missing = node.nics.filter((nic) => macs[nic.name] === undefined);
  if (missing.length > 0)
    throw new HostError(
      `${node.name} has no ${missing.map((nic) => nic.name).join(', ')}`,
      'use a box that names its network interfaces eth0, eth1 and so on (kernel argument net.ifnames=0)',
    );
  if (hostKey === undefined) throw new InfrastructureError(`${node.name} sent no SSH host key`);
  return { ssh: { host, port }, hostKey, macs };
}
