import type { Box } from '../machines/platforms/box.ts';
import type { Platform } from '../machines/platforms/platform.ts';
import type { Topology } from '../machines/topology.ts';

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
   * The hypervisor writes each node's first serial port to `<this folder>/<node>/console.log`. The path is
   * absolute or relative to the Vagrantfile, and the folders must exist. By default, no console is kept.
   */
  consoleDirectory?: string;
  /** Vagrant's `boot_timeout`. Emulated machines take minutes to boot. */
  bootTimeoutSeconds?: number;
  /** For libvirt: KVM or emulation (`tcg`). If absent, the Vagrantfile checks for KVM when it runs. */
  accelerator?: 'kvm' | 'tcg';
  /**
   * If false, libvirt guests can reach only the host. Has no effect on VirtualBox, whose NAT cannot be
   * restricted. Default: true.
   */
  internet?: boolean;
  /** Lines of Ruby to append to the `Vagrant.configure` block. */
  lastLines?: readonly string[];
  /** Defaults of the environment variables that say where the base box comes from. */
  sources?: Readonly<Record<string, string>>;
}
