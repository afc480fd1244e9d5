import { posix, win32 } from 'node:path';
import { UsageError } from '../util/errors.ts';
import { addressOf, prefixOf, type Nic, type Node, type Topology } from '../machines/topology.ts';
import { safeName } from './names.ts';
import type { VagrantfileRequest } from './request.ts';
import { rubyString } from './ruby.ts';
import { ipv4Text } from '../util/ipv4.ts';

/**
 * Ruby expressions for the settings that users choose when Vagrant runs. Only a standalone Vagrantfile has
 * them.
 */
export interface ChosenHardware {
  memory: string;
  cpus: string;
  hasScreen: string;
}

/** The parts of a Vagrantfile that differ between providers. All functions return Ruby. */
export interface Dialect {
  /** The settings that all machines share. They go inside `Vagrant.configure`, before the machines. */
  shared(request: VagrantfileRequest, chosen?: ChosenHardware): string[];
  /** The options for `vm.network` that connect a NIC to the network with this name. */
  networkOptions(network: string): string;
  /** The settings of a single machine. They go inside its `define`, after its NICs. */
  machine(request: VagrantfileRequest, node: Node): string[];
  /** The name of the Ruby variable in the provider's blocks, e.g. `vb`. */
  rubyVarName: string;
  /**
   * Disks and ports of a machine, inside a provider block. `name` is a Ruby expression for the machine's
   * name.
   */
  devices: (request: VagrantfileRequest, node: Node, name: string) => string[];
}

/**
 * Returns a node's NICs sorted by name, eth1 first. They must be attached in this order, because a guest
 * numbers NICs as it finds them.
 * @throws UsageError if the numbers have a gap
 */
export function nicsInOrder(node: Node): Nic[] {
  const nics = [...node.nics].sort((a, b) => (a.name < b.name ? -1 : 1));
  nics.forEach((nic, i) => {
    const expected = `eth${i + 1}`;
    if (nic.name !== expected)
      throw new UsageError(
        `${node.name} has a NIC ${nic.name}, but no ${expected}`,
        'name the network interfaces eth1, eth2 and so on, without a gap',
      );
  });
  return nics;
}

/**
 * Returns the address options for `vm.network`. Vagrant leaves a NIC unconfigured if it has no address or
 * will be renamed.
 */
export function addressOptions(nic: Nic): string {
  if (nic.address === undefined || nic.guestName !== undefined) return 'auto_config: false';
  return `ip: ${rubyString(addressOf(nic.address))}, netmask: ${rubyString(netmaskOf(prefixOf(nic.address)))}`;
}

/** 24 -> 255.255.255.0 */
export function netmaskOf(prefix: number): string {
  return ipv4Text(prefix === 0 ? 0 : 0xffffffff << (32 - prefix));
}

/**
 * Returns memory and processors for all machines if they are the same; otherwise each machine sets its own.
 */
export function commonCpusAndRam(topology: Topology, rubyVarName: string, chosen?: ChosenHardware): string[] {
  if (chosen !== undefined)
    return [`${rubyVarName}.memory = ${chosen.memory}`, `${rubyVarName}.cpus = ${chosen.cpus}`];
  const [first] = topology.nodes;
  return first !== undefined && isUniform(topology) ? cpusAndRam(first, rubyVarName) : [];
}

export function nodeCpusAndRam(topology: Topology, node: Node, rubyVarName: string): string[] {
  return isUniform(topology) ? [] : cpusAndRam(node, rubyVarName);
}

function cpusAndRam(node: Node, rubyVarName: string): string[] {
  return [`${rubyVarName}.memory = ${node.memoryMib}`, `${rubyVarName}.cpus = ${node.cpus}`];
}

function isUniform(topology: Topology): boolean {
  const sizes = topology.nodes.map((node) => `${node.memoryMib} ${node.cpus}`);
  return new Set(sizes).size === 1;
}

/**
 * Returns the Ruby lines that log a node's console, if requested. The code in `attach` gets the log's path in
 * the variable `console`.
 */
export function serialConsole(request: VagrantfileRequest, node: Node, attach: string): string[] {
  const directory = request.options?.consoleDirectory;
  if (directory === undefined) return [];
  const path = `${directory}/${safeName(node.name)}/console.log`;
  // Accept both path styles, because the Vagrantfile may be used on a different operating system.
  const isAbsolute = posix.isAbsolute(path) || win32.isAbsolute(path);
  const file = isAbsolute ? rubyString(path) : `File.join(__dir__, ${rubyString(path)})`;
  return ['# ttyS0, the console', `console = ${file}`, attach];
}
