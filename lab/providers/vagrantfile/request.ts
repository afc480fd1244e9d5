import type { Box } from '../../machines/platforms/box.ts';
import type { Platform } from '../../machines/platforms/platform.ts';
import type { Topology } from '../../machines/topology.ts';

export type VagrantProvider = 'virtualbox' | 'libvirt';

/** The input for a Vagrantfile. Strings may have any content; they are quoted. */
export interface VagrantfileRequest {
  /** Name of the lab, the prefix of the names of its machines and networks. */
  lab: string;
  topology: Topology;
  platform: Platform;
  provider: VagrantProvider;
  box: Box;
  options?: VagrantfileOptions;
}

export interface VagrantfileOptions {
  /**
   * The hypervisor writes each node's first serial port to `<this folder>/<node>/console.log`. The path is absolute or relative to the
   * Vagrantfile, and the folders must exist. By default, no console is kept.
   */
  consoleDirectory?: string;
  /** How long a machine may take until it answers. Emulated ones take minutes. */
  bootTimeoutSeconds?: number;
  /** What runs the guests' instructions under libvirt; if absent, the Vagrantfile decides when it runs. */
  accelerator?: 'kvm' | 'tcg';
  /** If false, libvirt guests can reach only the host. Has no effect on VirtualBox, whose NAT cannot be restricted. Default: true. */
  internet?: boolean;
  /** Ruby at the end of `Vagrant.configure`. */
  lastLines?: readonly string[];
  /** Defaults of the environment variables that say where the base box comes from. */
  sources?: Readonly<Record<string, string>>;
}
