import type { Machine } from '../../lab/machines/machine.ts';
import type { Topology } from '../../lab/machines/topology.ts';
import type { WriterData, Workload } from '../../lab/probe.ts';
import type {
  Budget,
  Health,
  ManagerFacts,
  Monitor,
  PhaseMarker,
  ReadBackResult,
  Takeover,
  Waits,
} from '../../lab/stack.ts';
import type { FaultTargets, Daemon } from '../../lab/stack/fault-targets.ts';
import type { Delay } from '../../lab/software/delay.ts';

/**
 * Describes a cluster for one set of settings. `stackOf` derives health checks, phases, budgets and fault
 * targets from it.
 */
export interface ClusterModel {
  manager: Manager;
  /** Disk and replication faults target the first volume. */
  volumes: readonly Volume[];
  /** Set if the cluster has a shared disk instead of DRBD volumes. */
  sharedDisk?: SharedDisk | undefined;
  /** Scenarios target the first service. */
  services: readonly [ServiceModel, ...ServiceModel[]];
  /** Health checks for machines and programs that belong to no service. */
  health?: HealthCheck;
  monitors?: readonly Monitor[];
  /**
   * Debian packages whose versions are recorded, in addition to the packages of the manager and the services.
   */
  packages?: readonly string[];
  /** Files that are saved with the record of a run, in addition to the manager's files. */
  files?: readonly string[];
}

/** The cluster manager: heartbeat, Pacemaker or keepalived. */
export interface Manager extends ManagerFacts {
  packages: readonly string[];
  /** Logs that `parse` reads. */
  logs: readonly string[];
  parse: Monitor['parse'];
  /** The manager's logs and configuration files that are saved with the record of a run. */
  files: readonly string[];
  /**
   * Checks the manager's status on a server. The first condition must be cluster membership, because the wait
   * for redundancy reads only that one.
   */
  status(server: string, others: readonly string[]): Reading<Health>;
  /**
   * Lists what endangers the next takeover although the server is a member, such as a ban or a dead Corosync
   * link.
   */
  obstacles?(server: string): Reading<Health>;
  networks: Pick<FaultTargets['networks'], 'heartbeat' | 'serialLine' | 'quorum'>;
  targets: Pick<
    FaultTargets,
    | 'clusterService'
    | 'revive'
    | 'clearFailures'
    | 'daemons'
    | 'fences'
    | 'midUpgrade'
    | 'fenceLevels'
    | 'quorumDevice'
    | 'sbd'
    | 'bootAlone'
    | 'bootDelayMs'
    | 'moves'
  >;
  /** How long a server that has booted needs to become a member. */
  joinSeconds: number;
  /** How long the manager may take to react, to start and to retry. */
  waits: Waits;
  /** The phases of a takeover until the service starts. */
  phases(takeover: Takeover): PhaseMarker[];
  /**
   * Returns the delays of a takeover, for the budget and the shortest stall.
   * @param startPhases the names of the phases in which the service starts
   */
  delays(takeover: Takeover, startPhases: readonly string[]): Delay[];
}

/** A DRBD device. */
export interface Volume {
  resource: string;
  /** The volume number within the DRBD resource, which may have several volumes. */
  number?: number;
  minor: number;
  /** The servers that have a replica (default: all). */
  servers?: readonly string[];
  network: string;
  drbdPort: number;
  /** The device-mapper device below the DRBD device. */
  dataDisk: string;
  /** How long a primary waits for a silent peer (default: DRBD's own default). */
  silenceMs?: number;
  /** True if DRBD blocks writes until a lost peer is fenced (default: true if the cluster has fencing). */
  waitsForFencing?: boolean | undefined;
  /** How long a full resync takes. */
  resyncSeconds: number;
  /** Set if the resource has no `verify-alg`. lab then sets one before it compares the replicas. */
  lacksVerifyAlg?: boolean;
}

/** A disk that a helper machine exports to all servers over iSCSI. */
export interface SharedDisk {
  node: string;
  /** The device-mapper device behind the disk on the helper machine. */
  dataDisk: string;
  /** The file systems on the disk. Each may be mounted by only one server at a time. */
  mountPoints: readonly string[];
}

/** A service: the group of resources that moves between servers as a unit. */
export interface ServiceModel {
  /** For messages, e.g. NFS. */
  title: string;
  addresses: readonly [string, ...string[]];
  network: string;
  tcpPort: number;
  /** What clients ask for at the address: an NFS export, a URL path or an iSCSI target name. */
  path: string;
  /** The servers that may run the service (default: all). */
  servers?: readonly string[];
  /** The server on which the service starts. */
  preferred: string;
  /** Set if the cluster counts as healthy only while the service runs on `preferred`. */
  mustRunOnPreferred?: boolean;
  /** The DRBD minor numbers of the service's volumes. */
  minors: readonly number[];
  /** Where the active server mounts the service's data; empty if the service has no file system. */
  mountPoint: string;
  /**
   * A server counts as active if it has all these parts and is DRBD Primary. A part that a setting has
   * disabled stays in the list, but is ignored.
   */
  parts: readonly ServicePart[];
  /** An additional health check of the active server. */
  whileActive?: ((server: string) => Reading<Health>) | undefined;
  /** Monitors to run on each server, in addition to the monitors of DRBD, the kernel and the manager. */
  monitors?: ((server: string) => Monitor[]) | undefined;
  packages: readonly string[];
  daemons: readonly Daemon[];
  /** Returns the phases in which the service starts on a server. */
  starts(server: string): PhaseMarker[];
  /** Returns the budget terms that the service adds to the manager's terms for a takeover. */
  terms?(takeover: Takeover): Budget['terms'];
  clients: Clients;
  /** The machines that use the service (default: all clients). */
  clientNames?: readonly string[];
  /** Reads the writers' records on the servers; absent if they write none. */
  readRecordsOnServers?: ReplicaReader | undefined;
}

export type ReplicaReader = (
  lab: Reachable,
  active: string,
  writers: readonly WriterData[],
  signal: AbortSignal,
) => Promise<Pick<ReadBackResult, 'texts' | 'unread'>>;

/** How clients use a service. */
export interface Clients {
  workload: Workload;
  /** The phases from the start of the service on a server to the next write. */
  phases(server: string): PhaseMarker[];
  /**
   * Returns the longest time that the clients add to a stall after the service was unavailable for
   * `outageSeconds`.
   */
  terms(outageSeconds: number, takeover: Takeover): Budget['terms'];
  /** Like `terms`, if features such as portblock work; absent if there are none. */
  expectedSeconds?: (outageSeconds: number, takeover: Takeover) => number;
  monitors?: (client: string) => Monitor[];
  health: HealthCheck;
  /** Returns a command that reconnects a client to the service after the client has rebooted. */
  attach?: ((client: string) => string) | undefined;
  /**
   * Returns a command that prints each writer's records as a line of base64, bypassing the cache of the
   * client that reads them. `reader` is the index of that client.
   */
  read?: ((writers: readonly WriterData[], reader: number) => string) | undefined;
  /** Prepares the clients for `read`, e.g. by unmounting their disks, runs `work`, and then restores them. */
  whileReading?: <T>(lab: Reachable, signal: AbortSignal, work: () => Promise<T>) => Promise<T>;
}

/**
 * Commands to run on a server, and a parser for their output. To save time, all of a server's readings run as
 * one script.
 */
export interface Reading<T> {
  /**
   * Commands by name. Readings that use the same name must use the same command, because only one of them is
   * run.
   */
  commands: Readonly<Record<string, string>>;
  read(output: (name: string) => string): T;
}

/**
 * Something that the active server has, e.g. an address. `read` returns whether this server has it (`here`)
 * and a description for messages (`found`), or undefined if the server's configuration does not use the part.
 */
export interface ServicePart extends Reading<{ here: boolean; found: string } | undefined> {
  allowedOnStandby?: boolean;
}

/**
 * `thorough` adds slow checks, such as test writes. A health check does not throw if a node fails to respond.
 */
export type HealthCheck = (
  lab: Reachable,
  options: { thorough: boolean; active: readonly string[]; signal?: AbortSignal },
) => Promise<Health>;

/** The part of a lab that is needed to read its state. */
export interface Reachable {
  readonly topology: Topology;
  machine(node: string): Pick<Machine, 'exec'>;
}
