import type { Nic, Node } from '../../machines/topology.ts';
import type { VagrantfileRequest } from './request.ts';

/** Ruby expressions for the settings that users choose when Vagrant runs. Only a standalone Vagrantfile has them. */
export interface ChosenHardware {
  memory: string;
  cpus: string;
  hasScreen: string;
}

/** The parts of a Vagrantfile that differ between providers. All functions return lines of Ruby. */
export interface Dialect {
  /** The settings that all machines share. They go inside `Vagrant.configure`, before the machines. */
  shared(request: VagrantfileRequest, chosen?: ChosenHardware): string[];
  /** A NIC of a node, inside its `define`. */
  nic(request: VagrantfileRequest, nic: Nic): string[];
  /** The settings of a single machine. They go inside its `define`, after its NICs. */
  machine(request: VagrantfileRequest, node: Node): string[];
  /** The name of the Ruby variable in the provider's blocks, e.g. `vb`. */
  rubyVarName: string;
  /** Disks and ports of a machine, inside a provider block. `name` is a Ruby expression for the machine's name. */
  devices: (request: VagrantfileRequest, node: Node, name: string) => string[];
}
