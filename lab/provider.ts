import type { Fabric } from './machines/fabric/fabric.ts';
import type { Machine } from './machines/machine.ts';
import type { LabNetwork } from './machines/fabric/network.ts';
import type { Platform } from './machines/platforms/platform.ts';
import { InfrastructureError } from './util/errors.ts';
import type { Progress } from './util/progress.ts';
import type { Topology } from './machines/topology.ts';

/**
 * What a provider can do. If a scenario needs a capability that is missing, its verdict is `unknown` and no
 * machine boots.
 * - `network-rules`: drop all frames or a share of them, delay them or throttle them, in each direction.
 * - `fabric`: observe and capture frames outside the guests. The fabric is the virtual switch that `lab`
 *   itself runs.
 * - `fence`: a server can ask the host to power another server off and on.
 * - `mixed-systems`: the nodes of one lab can run different operating systems.
 */
export const capabilities = [
  'power',
  'pause',
  'link',
  'snapshot',
  'network-rules',
  'fabric',
  'fence',
  'mixed-systems',
] as const;
export type Capability = (typeof capabilities)[number];

export type ProviderName = 'qemu' | 'virtualbox' | 'libvirt';

const vagrantCapabilities = capabilities.filter((each) => each !== 'fabric' && each !== 'mixed-systems');

export const providerCapabilities: Readonly<Record<ProviderName, ReadonlySet<Capability>>> = {
  qemu: new Set(capabilities),
  virtualbox: new Set(vagrantCapabilities),
  libvirt: new Set(vagrantCapabilities),
};

/**
 * The clock of emulated machines. `real` is the host's; `virtual` advances only while lab waits for a guest
 * or a timer.
 */
export const timeKinds = ['virtual', 'real'] as const;
export type LabTime = (typeof timeKinds)[number];

export interface LabRequest {
  /** Name of the lab; its state lives in `.lab/<name>/`. */
  name: string;
  topology: Topology;
  platform: Platform;
  /** The nodes that run another system than `platform`. This needs the capability `mixed-systems`. */
  otherPlatforms?: Readonly<Record<string, Platform>> | undefined;
  /**
   * True if the lab is only needed for this command. In virtual time, such a lab stops soon after the command
   * ends or is killed.
   */
  isTemporary?: boolean | undefined;
  /** Only for `up`: true if the servers will use the fence agent of the lab. */
  fences?: boolean;
}

/** Thrown by `Provider.restore` if a second attempt would fail too. */
export class UnusableSnapshotError extends InfrastructureError {}

export interface Provider {
  readonly name: ProviderName;
  readonly capabilities: ReadonlySet<Capability>;
  /** True if a failed `up` leaves its machines in place, and the next `up` continues with them. */
  readonly resumesUp: boolean;
  /**
   * Options for creating this provider in a worker process, which runs a copy of the cluster. Absent if it
   * cannot run copies.
   */
  readonly copyOptions?: object;
  /**
   * Returns the facts about the host that will be stored in the record of each run. Providers that need a
   * running machine for this omit the method.
   */
  expectedHost?(): Promise<{ accelerator: string; host: Readonly<Record<string, string>> }>;
  /**
   * Called before `up` replaces a lab that has a snapshot. Does what it can without touching that snapshot,
   * so that the snapshot survives a problem of the host.
   */
  prepareReplacement?(request: LabRequest, progress: Progress, signal: AbortSignal): Promise<void>;
  /**
   * Starts every node of the topology with its name, addresses and keys, and waits until it is reachable.
   * Nothing is provisioned. If the lab is already running, this attaches to it.
   */
  up(request: LabRequest, progress: Progress, signal: AbortSignal): Promise<Lab>;
  /**
   * Connects to a running lab. Returns undefined if any machine is down. With `evenBroken`, one running
   * machine is enough.
   */
  attach(
    request: LabRequest,
    signal: AbortSignal,
    options?: { evenBroken?: boolean },
  ): Promise<Lab | undefined>;
  /** Restores a lab from a snapshot without booting it. Returns undefined if there is no such snapshot. */
  restore(
    request: LabRequest,
    snapshot: string,
    progress: Progress,
    signal: AbortSignal,
  ): Promise<Lab | undefined>;
  /** Stops every process of the lab. `purge` also deletes its snapshots. Safe to call twice. */
  destroy(name: string, options: { purge: boolean }): Promise<void>;
}

/** What the user's SSH client needs to log in to a node. */
export interface ShellAccess {
  host: string;
  port: number;
  user: string;
  /** OpenSSH private key. */
  privateKey: string;
  /** The host key of the node, in the format of a .pub file. */
  hostKey: string;
  /** True if that user must become root with sudo. */
  viaSudo?: boolean;
}

/** A running set of virtual machines and networks that this process is connected to. */
export interface Lab {
  readonly name: string;
  readonly provider: ProviderName;
  readonly accelerator: string;
  readonly topology: Topology;
  readonly platform: Platform;
  /** @throws UsageError with similar names if there is no such node */
  machine(node: string): Machine;
  readonly machines: readonly Machine[];
  readonly network: LabNetwork;
  /**
   * The same object as `network` if the network is the fabric (the virtual switch of `lab`); otherwise
   * undefined.
   */
  readonly fabric: Fabric | undefined;
  /**
   * Switches the power off or on at once. `on` does not wait for the boot. If the machine is already running,
   * `on` resets it.
   */
  power(node: string, state: 'on' | 'off'): Promise<void>;
  powerState(node: string): Promise<'running' | 'paused' | 'off'>;
  pause(node: string): Promise<void>;
  resume(node: string): Promise<void>;
  /** Unplugs the cable of a NIC or plugs it back in, so that the guest loses or regains carrier. */
  link(node: string, nic: string, state: 'up' | 'down'): Promise<void>;
  /**
   * Saves the memory and disks of all nodes at one instant, and replaces any snapshot of this name. The lab
   * keeps running.
   */
  snapshot(name: string, progress: Progress, signal: AbortSignal): Promise<void>;
  /** Waits until the node answers again after a boot and its clock is set. */
  reachable(node: string, timeoutMs: number, signal?: AbortSignal): Promise<void>;
  /** Returns the login for an interactive shell. Absent if the provider has none. */
  shellAccess?(node: string): Promise<ShellAccess>;
  /** Returns the last lines of the serial console, ignoring its first `fromByte` bytes. */
  console(node: string, lines: number, fromByte?: number): Promise<string>;
  /** Bytes that the serial console has written so far. */
  consoleBytes(node: string): Promise<number>;
  /** Facts about the hypervisor for the record, e.g. `qemu: 7.2.22`. */
  readonly hostFacts: Readonly<Record<string, string>>;
  /** Returns the pids of the lab's processes on this host. Absent if the provider does not know them. */
  hostProcesses?(): Promise<readonly number[]>;
  /** Rejects when a machine or the fabric dies unexpectedly. It never resolves. */
  readonly broken: Promise<never>;
  /** Closes the connections of this process; the lab keeps running. */
  close(): void;
}
