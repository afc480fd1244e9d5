import type { Box } from '../../machines/platforms/box.ts';
import type { Platform } from '../../machines/platforms/platform.ts';
import type { Topology } from '../../machines/topology.ts';

export type VagrantProvider = 'virtualbox' | 'libvirt';

/** The input for a Vagrantfile. Strings may have any content; they are quoted. */
export interface VagrantfileRequest {
  /** Name of the lab; begins the names of its machines and networks. */
  lab: string;
  topology: Topology;
  platform: Platform;
  provider: VagrantProvider;
  box: Box;
  options?: VagrantfileOptions;
}

export interface VagrantfileOptions {
  /**
   * Folder of a folder for each node, in which the hypervisor writes what the node's first serial port says: `console.log`.
   * Relative to the Vagrantfile, or absolute. The folders have to exist. Absent: no console is kept.
   */
  consoleDirectory?: string;
  /** How long a machine may take until it answers. Emulated ones take minutes. */
  bootTimeoutSeconds?: number;
  /** What runs the guests' instructions under libvirt; absent: decided where the file is used. */
  accelerator?: 'kvm' | 'tcg';
  /** False: the guests of libvirt reach the host and nothing beyond it. VirtualBox' NAT cannot be closed. Default true. */
  internet?: boolean;
  /** Address range of the management network of labs without a way out. */
  managementCidr?: string;
  /** Ruby at the end of `Vagrant.configure`. */
  lastLines?: readonly string[];
  /** Defaults of the environment variables that say where the base box comes from. */
  sources?: Readonly<Record<string, string>>;
}
