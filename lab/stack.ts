import type { z } from 'zod';
import type { FaultTargets } from './stack/fault-targets.ts';
import type { Edition, Erratum, Plan, SettingValue } from './stack/plans/plan.ts';
import type { Platform } from './machines/platforms/platform.ts';
import type { Timing } from './stack/prediction.ts';
import type { WriterData } from './probe.ts';
import type { Capability, Lab } from './provider.ts';
import type { Phase, Advice, FinalState, Window } from './results/record.ts';
import type { TimelineEvent } from './results/timeline.ts';
import type { Topology } from './machines/topology.ts';
import type { TwinFacts } from './results/twin-facts.ts';

export type Settings = Readonly<Record<string, SettingValue>>;

/** A setting as people see it. */
export interface Setting {
  name: string;
  description: string;
  unit?: string;
  /** Default of each edition; the article's value where it gives one. */
  defaults: Readonly<Record<Edition, SettingValue>>;
  /** With an empty default, a cluster has this setting only if it is given. */
  isOptional?: boolean;
  /** Accepts the text of `--set` or a YAML value. */
  schema: z.ZodType<SettingValue>;
}

/** A log or event stream of a node that becomes events while a scenario runs. */
export interface Monitor {
  node: string;
  /** Runs until its input closes; prints lines as things happen. */
  command: string;
  /**
   * What a line means. `guestMs` is the node's wall clock, milliseconds since the epoch, where the line carries one;
   * without it the time of arrival at the host counts.
   */
  parse(line: string): MonitorEvent | undefined;
}

/** The built-in stacks use `MonitorEvent<EventKind>`, so that a misspelt kind does not compile; others may invent kinds. */
export type MonitorEvent<Kind extends string = string> = Omit<
  TimelineEvent,
  'atMs' | 'uncertaintyMs' | 'node' | 'kind'
> & { kind: Kind; guestMs?: number };

/** What ends a phase of a takeover: the first event that matches, after the end of the phase before it. */
export interface PhaseMarker {
  name: string;
  /** @param client the one whose stall is cut */
  matches(event: Omit<TimelineEvent, 'kind'> & { kind: string }, client?: string): boolean;
  governedBy?: string;
  /** The name of the setting in `governedBy`. */
  setting?: string | undefined;
  timer?: Phase['timer'];
  /** How it could be shortened, as far as the documentation of what governs it says so. */
  shorten?: Advice[];
}

export type Workload = FileAppend | HttpPut | SqlInsert | Connect;

/**
 * Adds one record per operation to a file of the client's own in `directory`, an existing folder as the clients see it, past the
 * client's cache (O_DIRECT and O_DSYNC).
 */
export interface NfsAppend {
  kind: 'nfs-append';
  directory: string;
  intervalMs: number;
}

/** The same on a share of Samba. */
export interface SmbAppend extends Omit<NfsAppend, 'kind'> {
  kind: 'smb-append';
}

/** The same on a disk of the client's, wherever that disk really is. Each record has a sector of its own. */
export interface BlockAppend extends Omit<NfsAppend, 'kind'> {
  kind: 'block-append';
}

export type FileAppend = NfsAppend | SmbAppend | BlockAppend;

/**
 * Puts one record per operation into a file of the client's own below `directory`, a path of a web server that takes PUT with
 * Content-Range.
 */
export interface HttpPut {
  kind: 'http-put';
  /** Its addresses; the clients take turns in choosing one. */
  addresses: readonly string[];
  port: number;
  directory: string;
  intervalMs: number;
  /** An operation that is not answered by then has failed. */
  timeoutMs: number;
  /** Every so many operations the record is read at once, as a visitor would; 0 is never. */
  readEvery: number;
}

interface Requests {
  address: string;
  port: number;
  /** Start of the name under which a writer keeps its records. */
  directory: string;
  intervalMs: number;
  /** An operation that is not answered by then has failed. */
  timeoutMs: number;
}

/** Commits one row per operation. */
export interface SqlInsert extends Requests {
  kind: 'sql-insert';
  engine: 'mariadb' | 'postgresql';
}

/** Opens one connection per operation, and writes nothing. With `http`, it waits for the answer to a request. */
export interface Connect extends Requests {
  kind: 'connect';
  http: boolean;
}

/** @deprecated Use `Timeouts`. */
export type Patience = Timeouts;

/** How long `lab` waits for the cluster. These limits are never a pass mark. */
export interface Timeouts {
  takeoverMs: number;
  redundancyMs: number;
  failbackMs: number;
}

/** What a cluster may wait for without reporting anything. Once all of it is over, the cluster has come to rest. */
export interface Waits {
  /** The longest timer that always runs, such as the interval of a monitor. */
  quietMs: number;
  /** The same while a fault may make a check of the manager hang. */
  faultyMs: number;
  /** How long a server waits for the others after its manager has started. */
  startMs: number;
  /** Times after which the manager tries again if a resource has failed, and if fencing has. */
  retryMs: { resource: readonly number[]; fencing: readonly number[] };
  /** The settings behind the phases `wait-for-peer` and `form`. */
  governedBy: Readonly<Record<string, string>>;
}

export interface Service {
  address: string;
  /** Addresses that move together with the first one, where there are more. */
  furtherAddresses?: readonly string[];
  network: string;
  tcpPort: number;
  path: string;
}

/** One of several services of a cluster, with clients of its own. */
export interface MeasuredService {
  title: string;
  address: string;
  clients: readonly string[];
  workload: Workload;
  budget(takeover: Takeover): Budget;
}

export type Budget = Window['budget'];
export type Health = FinalState['health'];

export interface Takeover {
  cause: 'node-lost' | 'planned';
  /** The node that gives the service up, and the one that takes it. */
  from: string;
  to: string;
  /** True on software emulation: every script takes several times longer. */
  emulated: boolean;
  /** The one that takes it restarts its cluster manager first, as heartbeat does after a partition. */
  restarts?: true;
  /** It could not start what it took, and gave everything up again. */
  failed?: true;
}

/** One of the documented systems: what it consists of, how it is set up, and how its state is read. */
export interface Stack {
  readonly name: string;
  readonly title: string;
  /** The article that it follows; absent where it follows none. */
  readonly article?: { title: string; author: string; date: string; language: string };
  /** Present if it is the twin of a user's cluster. */
  twin?(settings: Settings): TwinFacts;
  /** Audits the files of a twin once, after which `twin` has the findings. It does not fail. */
  audit?(): Promise<void>;
  /** The pass mark, unless the user gives one for the run. */
  readonly maxStallSeconds?: number;
  readonly editions: readonly Edition[];
  readonly settings: readonly Setting[];
  /** What experts advise instead of the defaults. People get it with the setting `recommended`. */
  readonly recommended?: Settings;
  /** Rules between settings; each message names the rule. */
  validate(settings: Settings): string[];
  /** What a provider has to be able to do for these settings, each with the setting that asks for it; absent where nothing is. */
  needs?(settings: Settings): readonly { capability: Capability; setting: string }[];
  /** Settings may add cables to it; nodes, their roles and addresses are the same with any, and without. */
  topology(edition: Edition, settings?: Settings): Topology;
  /** Its operating system; without settings, the one by default. */
  platform(edition: Edition, settings?: Settings): Platform;
  /** Pure. `secrets` are fresh for each lab; a plan that is only printed gets placeholders. */
  plan(edition: Edition, settings: Settings, secrets: Secrets): Plan;
  readonly errata: readonly Erratum[];
  readonly secretNames: readonly string[];
  /** Returns the networks, daemons and disks that faults can act on; undefined for an edition that cannot run. */
  anatomy(edition: Edition, settings: Settings): FaultTargets | undefined;
  /** Where clients reach it. */
  service(edition: Edition): Service;
  /** The node that should hold the service when all are well. */
  preferredActive(edition: Edition): string;
  /** Every condition of a healthy lab, with what was found. `thorough` adds those that write. */
  health(lab: Lab, settings: Settings, options: { thorough: boolean; signal?: AbortSignal }): Promise<Health>;
  /** The nodes that hold the service now: none, one, or - in a split brain - several. */
  active(lab: Lab): Promise<string[]>;
  /** Both replicas connected and up to date; what was found. `stuck`: nothing but an operator will change that. */
  redundant(lab: Lab): Promise<{ ok: boolean; found: string; stuck?: boolean }>;
  monitors(lab: Lab, settings: Settings): Monitor[];
  /** What the clients do while a scenario runs; the engine has a writer for each kind. */
  workload(settings: Settings): Workload;
  /** All services, if there are several. The other members describe the first one, which scenarios aim at. */
  services?(settings: Settings): readonly MeasuredService[];
  /** How long the cluster takes a silent server for a living one: heartbeat's deadtime, Corosync's token timeout. */
  detectionMs(settings: Settings): number;
  /** Time between two signs of life of a server, at most: heartbeat's keepalive, the retransmission of Corosync's token. */
  heartbeatIntervalMs(settings: Settings): number;
  /** True if the service returns to its preferred node automatically. */
  failsBack(settings: Settings): boolean;
  /**
   * Boundaries of a takeover in the order in which they happen. The last phase, `reconnect` or `resume`, ends with the first
   * acknowledgement.
   */
  phases(takeover: Takeover, settings: Settings): PhaseMarker[];
  budget(takeover: Takeover, settings: Settings): Budget;
  /** What the settings alone say about how long a takeover takes: floor and expectation are predicted from it. */
  timing(takeover: Takeover, settings: Settings): Timing;
  /** How long to wait for the clients after a takeover, for a node to be redundant again, and so on: never a pass mark. */
  patience(settings: Settings): Timeouts;
  /** Without it, a wait that will fail lasts until its time limit. */
  waits?(settings: Settings): Waits;
  /** Reads acknowledged records back: by the other clients, then on each replica; compares the replicas. */
  readBack(
    lab: Lab,
    writers: readonly WriterData[],
    settings: Settings,
    signal: AbortSignal,
  ): Promise<ReadBackResult>;
  /** Shell command that prints `name version` lines of what matters. */
  readonly versionsCommand: string;
  /** Files of the nodes worth keeping with a record. */
  readonly logFiles: readonly string[];
}

export type Secrets = Readonly<Record<string, string>>;

export interface ReadBackResult {
  /** Text of the records file as each reader saw it. */
  texts: {
    client: string;
    reader: string;
    text: string;
    /** A replica that the replication itself does not call up to date. Absent: false. */
    cutOff?: boolean;
  }[];
  /** Why a replica that should have the records could not be read. The loss is then unknown. */
  unread?: string[];
  /** What a comparison found, or why there was none; null where there are no two replicas to compare. */
  replicas: FinalState['replicas'] | { notCompared: string };
}
