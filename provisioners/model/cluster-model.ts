import type { Machine } from '../../lab/machines/machine.ts';
import type { Topology } from '../../lab/machines/topology.ts';
import type { WriterData } from '../../lab/probe.ts';
import type { PhaseName } from '../../lab/results/phases.ts';
import type {
  Budget,
  Health,
  Monitor,
  PhaseMarker,
  ReadBackResult,
  Takeover,
  Waits,
  Workload,
} from '../../lab/stack.ts';
import type { FaultTargets, Daemon } from '../../lab/stack/fault-targets.ts';
import type { Timing } from '../../lab/stack/prediction.ts';

/** What a cluster consists of, with given settings. `stackOf` derives everything that a run needs from it. */
export interface ClusterModel {
  manager: Manager;
  /** Disk and replication faults target the first volume. */
  volumes: readonly Volume[];
  /** Set if the cluster has a shared disk instead of DRBD volumes. */
  sharedDisk?: SharedDisk | undefined;
  /** Scenarios aim at the first one. */
  services: readonly [ServiceModel, ...ServiceModel[]];
  /** Conditions of machines and programs that belong to no service. */
  health?: HealthCheck;
  monitors?: readonly Monitor[];
  /** Debian packages whose versions a record notes, beside those of the manager and the services. */
  packages?: readonly string[];
  /** Files that a record keeps, beside those of the manager. */
  files?: readonly string[];
}

/** The program that decides where services run. */
export interface Manager {
  packages: readonly string[];
  /** Logs that `parse` reads. */
  logs: readonly string[];
  parse: Monitor['parse'];
  /** Further files that a record keeps. */
  files: readonly string[];
  /** Whether a server sees the others, and what else the manager reports there. */
  status(server: string, others: readonly string[]): Reading<Health>;
  networks: Pick<FaultTargets['networks'], 'heartbeat' | 'serialLine' | 'quorum'>;
  targets: Pick<
    FaultTargets,
    | 'clusterService'
    | 'revive'
    | 'clearFailures'
    | 'daemons'
    | 'fences'
    | 'fenceLevels'
    | 'quorumDevice'
    | 'sbd'
    | 'bootAlone'
    | 'moves'
  >;
  detectionMs: number;
  heartbeatIntervalMs: number;
  failsBack: boolean;
  /** How long a server that has booted needs to become a member. */
  joinSeconds: number;
  waits: Waits;
  /** The phases of a takeover until the service starts. */
  phases(takeover: Takeover): PhaseMarker[];
  /** Returns the delays of a takeover, for both budget and prediction. @param starts the phases in which the service starts */
  delays(takeover: Takeover, starts: readonly string[]): Delay[];
  /** The settings whose effect on a stall is in its timers. */
  timerSettings: Timing['settings'];
}

/** A timer, or an allowance for work. Only the budget has allowances; the prediction learns that time from earlier runs. */
export type Delay = Timer | Budget['terms'][number];

export type Timer = Timing['timers'][number] & {
  phase: PhaseName;
  /** Its terms in the budget (default: one term with `mostSeconds`). */
  allowed?: Budget['terms'];
};

/** A DRBD device. */
export interface Volume {
  resource: string;
  /** Its number in a resource that may have several. */
  number?: number;
  minor: number;
  /** The servers that have a replica (default: all). */
  servers?: readonly string[];
  network: string;
  drbdPort: number;
  /** The device-mapper device beneath it. */
  dataDisk: string;
  /** How long a primary waits for a silent peer (default: as in DRBD). */
  silenceMs?: number;
  /** How long a full resync takes. */
  resyncSeconds: number;
  /** Its configuration has no `verify-alg`, so one is set before the replicas are compared. */
  lacksVerifyAlg?: boolean;
}

/** A disk that a helper gives to all servers by iSCSI. */
export interface SharedDisk {
  node: string;
  /** The device-mapper device on that node. */
  dataDisk: string;
  /** The file systems on it, each of which only one server may mount. */
  mountPoints: readonly string[];
}

/** What moves between servers as a whole. */
export interface ServiceModel {
  /** For messages, e.g. NFS. */
  title: string;
  addresses: readonly [string, ...string[]];
  network: string;
  tcpPort: number;
  path: string;
  /** Where it may run (default: on all servers). */
  servers?: readonly string[];
  /** Where it starts. */
  preferred: string;
  /** The cluster is only healthy while it runs there. */
  needsPreferred?: boolean;
  /** Its volumes. */
  minors: readonly number[];
  mountPoint: string;
  /** A server is active if it has all of them, and is primary. They must not depend on settings. */
  parts: readonly Part[];
  /** An additional health check of the active server. */
  whileActive?: ((server: string) => Reading<Health>) | undefined;
  /** What to follow on each server, beside DRBD, the kernel and the manager. */
  monitors?: ((server: string) => Monitor[]) | undefined;
  packages: readonly string[];
  daemons: readonly Daemon[];
  /** The phases in which it starts on a server. */
  starts(server: string): PhaseMarker[];
  /** What it adds to the manager's allowance for a takeover. */
  terms?(takeover: Takeover): Budget['terms'];
  clients: Clients;
  /** The machines that use it (default: all clients). */
  clientNames?: readonly string[];
  /** Reads the writers' records on the servers; absent if they write none. */
  stored?: Stored | undefined;
}

export type Stored = (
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
  /** Returns the longest time that the clients add to a stall. */
  terms(awaySeconds: number, takeover: Takeover): Budget['terms'];
  /** What the prediction needs to know beside these terms. */
  timing(takeover: Takeover): Omit<Timing['clients'], 'mostSeconds'>;
  monitors?: (client: string) => Monitor[];
  health: HealthCheck;
  /** A command that gives a client the service again after its boot. */
  attach?: ((client: string) => string) | undefined;
  /** A command that prints a line of base64 with the records of each writer, past the cache of the reader (counted from 0). */
  read?: ((writers: readonly WriterData[], reader: number) => string) | undefined;
  /** Prepares the clients for `read`, and undoes that afterwards. */
  whileReading?: <T>(lab: Reachable, signal: AbortSignal, work: () => Promise<T>) => Promise<T>;
}

/** Commands for a server, and what their output means. All readings of a server go in one script, because processes are slow. */
export interface Reading<T> {
  /** Commands by name. A name stands for the same command in all readings. */
  commands: Readonly<Record<string, string>>;
  read(output: (name: string) => string): T;
}

/** Something that the active server has, e.g. an address. Undefined if it turns out not to belong to the service. */
export interface Part extends Reading<{ here: boolean; found: string } | undefined> {
  /** A standby may have it, too. */
  shared?: boolean;
}

/** `thorough` adds checks that write. A health check does not throw if a node fails to respond. */
export type HealthCheck = (
  lab: Reachable,
  asked: { thorough: boolean; active: readonly string[]; signal?: AbortSignal },
) => Promise<Health>;

/** The part of a lab that is needed to read its state. */
export interface Reachable {
  readonly topology: Topology;
  machine(node: string): Pick<Machine, 'exec'>;
}
