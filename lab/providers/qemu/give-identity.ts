import { commandMachine } from '../../machines/commands/client.ts';
import { addressOf, addressesOf, type Node } from '../../machines/topology.ts';
import { seedCommand, setClockCommand, untilTakesCommands } from '../../machines/wake.ts';
import { hexToken } from '../../util/ids/lab-token.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { macAddress } from './arguments.ts';
import { interfacesFile } from './image-content.ts';
import { fabricSockets } from './paths.ts';
import type { LabPlace } from './place.ts';

/** Turns a new clone of the base machine into a node. @param hostKey the private key of the node's sshd */
export async function giveIdentity(
  place: LabPlace,
  node: Node,
  hostKey: string,
  signal: AbortSignal,
): Promise<void> {
  using machine = commandMachine(node.name, fabricSockets(place.runtime, node.name).commands.clients);
  await untilTakesCommands(machine, `the clone for ${node.name}`, { timeoutMs: 90_000, signal });
  await machine.exec('sh -s', { timeoutMs: 60_000, signal, input: identityScript(place, node, hostKey) });
}

/**
 * Returns a script that gives a clone its own host name, machine-id, MAC and IP addresses, SSH keys and
 * random seed.
 */
export function identityScript({ name, topology, machines }: LabPlace, node: Node, hostKey: string): string {
  const q = shellQuote;
  const write = (path: string, mode: string, content: string): string =>
    `umask 077; printf %s ${q(content)} > ${q(path)}; chmod ${mode} ${q(path)}`;
  const firstAddress = addressesOf(node)[0]?.address;
  const hosts = `127.0.0.1 localhost\n${firstAddress === undefined ? '127.0.1.1' : addressOf(firstAddress)} ${node.name}.${topology.domain} ${node.name}\n`;
  return [
    'set -e',
    setClockCommand(),
    seedCommand(node.name),
    write('/etc/hostname', '644', `${node.name}\n`),
    `hostname ${q(node.name)}`,
    write('/etc/hosts', '644', hosts),
    write('/etc/machine-id', '444', `${hexToken(`machine ${node.name}`, 16)}\n`),
    write('/etc/network/interfaces', '644', interfacesFile(node.nics)),
    ...node.nics.map(
      (nic) => `ip link set dev ${q(nic.name)} address ${q(macAddress(name, node.name, nic.name))}`,
    ),
    ...node.nics.map((nic) => (nic.address === undefined ? ':' : `ifup ${q(nic.name)}`)),
    write('/etc/ssh/ssh_host_ed25519_key', '600', hostKey),
    write('/root/.ssh/authorized_keys', '600', `${machines.publicKey}\n`),
    'kill -HUP "$(cat /run/sshd.pid)"',
  ].join('\n');
}
