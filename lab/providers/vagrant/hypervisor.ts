import type { Node } from '../../machines/topology.ts';

export interface MachineId {
  node: Node;
  /** The UUID of the machine, which the hypervisor's commands take. */
  id: string;
}

/** What lab must know about a machine that a user's Vagrantfile made. */
export interface Hardware {
  nics: {
    /** `eth<N>`, as `link` counts: eth0 is Vagrant's own NIC. The guest may use another name. */
    name: string;
    /** Lower case, with colons. */
    mac: string;
    /**
     * The hypervisor's name of the Ethernet segment, equal for machines that share it. Undefined if no other
     * machine can be on it.
     */
    network: string | undefined;
    /** The NIC is on a real network of the host. */
    isBridged: boolean;
  }[];
  /**
   * One clause for each thing that a snapshot would omit or that prevents one, e.g. "its disk vdb is in the
   * format raw".
   */
  unsaved: string[];
}

export const hasPower = (state: string): boolean => state === 'running' || state === 'paused';

/**
 * Controls machines that Vagrant made, with the hypervisor's own tool. Calls have time limits and throw
 * InfrastructureError or HostError.
 */
export interface Hypervisor {
  readonly name: 'virtualbox' | 'libvirt';
  /** `missing`: somebody deleted the machine without Vagrant. */
  state(id: string): Promise<'running' | 'paused' | 'off' | 'saved' | 'missing'>;
  /** Cuts the power. Safe on a machine that is off. */
  powerOff(id: string): Promise<void>;
  /** Does not wait for the guest to boot. */
  powerOn(id: string): Promise<void>;
  /** Presses the reset button of a running machine. */
  reset(id: string): Promise<void>;
  pause(id: string): Promise<void>;
  resume(id: string): Promise<void>;
  /**
   * Pulls or plugs the cable of a NIC: eth1 is the node's second NIC, after the provider's own. The link
   * state survives a power cycle.
   */
  link(machine: MachineId, nic: string, state: 'up' | 'down'): Promise<void>;
  linkState(machine: MachineId, nic: string): Promise<'up' | 'down'>;
  /** Returns the NICs of a running machine, and what a snapshot of it cannot save. */
  hardware(id: string): Promise<Hardware>;
  /** Returns the host port that is now forwarded to the machine's SSH server, if any. */
  sshPort?(id: string): Promise<number | undefined>;
  /**
   * Pauses all machines, saves their memory and disks, and resumes them. Replaces an older snapshot of this
   * name.
   */
  takeSnapshot(machines: readonly MachineId[], name: string): Promise<void>;
  /**
   * Takes a snapshot of each machine in its present state (running, paused, off or saved), and leaves it in
   * that state. `vagrant snapshot restore <name>` returns to it. Replaces an older snapshot of this name.
   */
  saveAsTheyAre(machines: readonly MachineId[], name: string): Promise<void>;
  /** True when every machine has a snapshot of this name. */
  hasSnapshot(machines: readonly MachineId[], name: string): Promise<boolean>;
  /** True when at least one machine has a snapshot of this name. Throws if the hypervisor cannot be asked. */
  hasAnySnapshot(machines: readonly MachineId[], name: string): Promise<boolean>;
  /**
   * Deletes the snapshot from each machine that has it, also while it runs. The machine's state and its other
   * snapshots stay as they are.
   */
  deleteSnapshot(machines: readonly MachineId[], name: string): Promise<void>;
  /** Restores all machines from the snapshot, whatever their state is, and then resumes them together. */
  restoreSnapshot(machines: readonly MachineId[], name: string): Promise<void>;
  /** Versions for the record of a run, e.g. `libvirt: 9.0.0`. */
  facts(): Promise<Readonly<Record<string, string>>>;
  /**
   * Returns e.g. `kvm`, `tcg` (emulation), `virtualbox` or `virtualbox-nem`. Runs with different accelerators
   * are never compared.
   */
  accelerator(id: string): Promise<string>;
}
