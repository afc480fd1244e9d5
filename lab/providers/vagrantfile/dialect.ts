import type { Nic, Node } from '../../machines/topology.ts';
import type { VagrantfileRequest } from './request.ts';

/** Ruby expressions for what is only known when Vagrant runs. */
export interface ChosenHardware {
  memory: string;
  cpus: string;
  hasScreen: string;
}

/** The parts of a Vagrantfile that differ between providers. All functions return lines of Ruby. */
export interface Dialect {
  /** Before the machines, inside `Vagrant.configure`: what all of them share. */
  shared(request: VagrantfileRequest, chosen?: ChosenHardware): string[];
  /** A NIC of a node, inside its `define`. */
  nic(request: VagrantfileRequest, nic: Nic): string[];
  /** What one machine has of its own, inside its `define`, after its NICs. */
  machine(request: VagrantfileRequest, node: Node): string[];
  /** The variable of the provider's blocks. */
  receiver: string;
  /** Disks and ports of a machine, inside such a block. `name` is a Ruby expression for the machine's name. */
  devices: (request: VagrantfileRequest, node: Node, name: string) => string[];
}
