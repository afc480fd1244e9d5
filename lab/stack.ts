import type { z } from 'zod';
import type { FaultTargets } from './stack/fault-targets.ts';
import type { Plan, PlanStep, SettingValue } from './stack/plans/plan.ts';
import type { Platform } from './machines/platforms/platform.ts';
import type { Timing } from './stack/timing.ts';
import type { Workload, WriterData } from './probe.ts';
import type { Capability, Lab } from './provider.ts';
import type { Phase, FinalState, Window } from './results/record.ts';
import type { TimelineEvent } from './results/events/timeline.ts';
import type { ClusterFacts } from './results/cluster/cluster-facts.ts';
import type { Topology } from './machines/topology.ts';
import type { Script, TwinFacts } from './results/cluster/twin-facts.ts';
import type { StoredAdvice } from './results/advice.ts';
import type { VagrantProject } from './stack/vagrant-project.ts';

export type Settings = Readonly<Record<string, SettingValue>>;

/** A setting of a stack, as `lab list settings` shows it. */
export interface Setting {
  name: string;
  description: string;
  unit?: string;
  /** `current` is the default. `period` is the value in the stack's how-to article, if that is another one. */
  defaults: { readonly current: SettingValue; readonly period?: SettingValue };
  /** If true and the default is empty, the name is absent from `Settings` unless the user gives a value. */
  isOptional?: boolean;
  /** Accepts the text of `--set` or a YAML value. */
  schema: z.ZodType<SettingValue>;
}

/** A command that follows a log or an event stream on a node. Its lines become events of the run. */
export interface Monitor {
  node: string;
  /** Prints a line for each event, until its stdin is closed. */
  command: string;
  /**
   * Returns the event for a line, or undefined if there is none. If the line has a time stamp, `guestMs` is
   * that time on the node's wall clock, in milliseconds since the epoch. Without a time stamp, the event gets
   * the time at which the line reached the host.
   */
  parse(line: string): MonitorEvent | undefined;
}

/**
 * The built-in stacks use `MonitorEvent<EventKind>`, so that a misspelt kind does not compile. Other stacks
 * may define their own kinds.
 */
export type MonitorEvent<Kind extends string = string> = Omit<
  TimelineEvent,
  'atMs' | 'uncertaintyMs' | 'node' | 'kind'
> & { kind: Kind; guestMs?: number };

/** Defines a phase of a takeover. The phase ends with the first matching event after the previous phase. */
export interface PhaseMarker {
  name: string;
  /** @param client the client whose stall is being divided into phases */
  matches(event: Omit<TimelineEvent, 'kind'> & { kind: string }, client?: string): boolean;
  /** What determines the length of the phase, as reports show it, e.g. `deadtime=10`. */
  governedBy?: string;
  /** The name of the setting in `governedBy`. */
  setting?: string | undefined;
  timer?: Phase['timer'];
  /** Documented ways to shorten the phase. */
  shorten?: StoredAdvice[];
}

/** How long `lab` waits for the cluster. These limits do not decide whether a stall passes. */
export interface Timeouts {
  /** Until the other server has taken over and the clients write again. */
  takeoverMs: number;
  /** Until the replicas are connected and up to date, including the boot of a server. */
  redundancyMs: number;
  /**
   * Until a server has booted and taken the service back. Also the default limit of `serviceOn`, `settled`
   * and `until`.
   */
  failbackMs: number;
}

/**
 * The cluster's timers. While one is running, the cluster may be silent although it is about to act. Once all
 * have expired without an event, `lab` assumes that the state of the cluster will not change any more.
 */
export interface Waits {
  /** The longest timer that always runs, such as the interval of a monitor. */
  quietMs: number;
  /**
   * The longest timer that can run while a fault is active, e.g. the timeout of a monitor operation that the
   * fault causes to hang.
   */
  faultyMs: number;
  /** How long a server waits for the others after its cluster manager has started. */
  startMs: number;
  /**
   * A delayed failback to `server`: after its return (keepalived's `preempt_delay`), or after a ban for a
   * failure (`failure-timeout`).
   */
  failback?: { server: string; nameInLog?: string; afterReturnMs?: number; afterBanMs?: number };
  /** Delays after which the cluster manager retries a failed resource, or failed fencing. */
  retryMs: { resource: readonly number[]; fencing: readonly number[] };
  /**
   * How often the cluster manager retries a failed resource, or failed fencing, before it does something
   * else.
   */
  retryLimits?: { resource: number; fencing: number };
  /**
   * By phase name, the settings that reports cite for the phases after a boot: `wait-for-peer` and `form` (a
   * cluster).
   */
  governedBy: Readonly<Record<string, string>>;
}

/** Where clients reach the service. */
export interface Service {
  address: string;
  /** Any other addresses that move together with the first one. */
  furtherAddresses?: readonly string[];
  network: string;
  tcpPort: number;
  path: string;
}

/** A timer that ends a server's service if the server pauses for longer than `ms`. */
export interface PauseLimit {
  ms: number;
  /** Set if a tuning does not change this timer: a sentence that says so. */
  obstacle?: string;
}

/** What a run needs to know about the cluster manager. */
export interface ManagerFacts {
  /** Set if it is a manager whose logs and status `lab` understands. */
  name?: ClusterFacts['manager'] | undefined;
  /** The time until a silent server is declared dead: heartbeat's deadtime, or Corosync's token plus consensus. */
  detectionMs: number;
  /** The longest time between two heartbeats: heartbeat's keepalive, or Corosync's token retransmit interval. */
  heartbeatIntervalMs: number;
  /** The timers that limit a pause of a server (default: derived from the two times above). */
  pauseLimits?: readonly PauseLimit[];
  /** True if the service returns to its preferred node automatically. */
  failsBack: boolean;
}

/** A service of a cluster. If there are several, each has its own clients. */
export interface MeasuredService {
  title: string;
  address: string;
  tcpPort?: number;
  /**
   * The names by which events refer to parts of the service: its addresses, paths, and DRBD resources and
   * devices.
   */
  subjects?: readonly string[];
  clients: readonly string[];
  workload: Workload;
  budget(takeover: Takeover): Budget;
}

export type Budget = Window['budget'];
/**
 * `needsOperator` marks a problem that will not end until someone acts, so that there is no point in waiting.
 */
export type Health = (FinalState['health'][number] & { needsOperator?: true })[];

export interface Takeover {
  cause: 'node-lost' | 'planned';
  /** The service moves from the node `from` to the node `to`. */
  from: string;
  to: string;
  /** True on software emulation: every script takes several times longer. */
  emulated: boolean;
  /** The new node restarts its cluster manager first, as heartbeat does after a partition. */
  restarts?: true;
}

/**
 * A kind of cluster: its machines, how they are set up, and how to read its state. Create one with `stackOf`,
 * which derives most members from a `ClusterModel`.
 */
export interface Stack
  extends StackIdentity, StackSettings, StackSetup, StackService, StackState, StackTimers, StackTwin {}

/** What a stack is called, and where it comes from. */
interface StackIdentity {
  readonly name: string;
  readonly title: string;
  /** The cluster of the how-to article that the stack is based on. `lab` prints it, but cannot run it. */
  readonly period?: Blueprint & { article: Citation };
  /** Tells a stack that lab builds from a `ProjectStack`. */
  readonly project?: undefined;
}

/** A cluster that the user's own Vagrantfile builds. lab has neither a plan nor a model of it. */
export interface ProjectStack
  extends StackSettings, Pick<Stack, 'name' | 'title' | 'topology' | 'health' | 'logFiles'> {
  readonly project: VagrantProject;
  /** Returns true if every target is used on one of the servers. */
  usesOnlyServers(): boolean;
  /** Returns the machines, or undefined if they are not running. */
  attach(): Promise<Lab | undefined>;
}

export type AnyStack = Stack | ProjectStack;

export interface Citation {
  title: string;
  author: string;
  date: string;
  language: string;
}

/** What `lab plan` and `lab vagrantfile` need to know about a cluster. Every stack is a blueprint. */
export interface Blueprint
  extends Pick<Stack, 'name' | 'twin'>, StackSettings, StackSetup, Partial<Pick<Stack, 'faultTargets'>> {}

/** What users can change with `--set`. */
interface StackSettings {
  readonly settings: readonly Setting[];
  /** Recommended values. With `recommended=on`, they replace the defaults. */
  readonly recommended?: Settings;
  /** Returns a message for each invalid combination of settings. */
  validate(settings: Settings): string[];
  /**
   * Returns the capabilities that the provider needs for these settings, each with the setting that requires
   * it.
   */
  needs?(settings: Settings): readonly { capability: Capability; setting: string; hint?: string }[];
  /** The longest stall that passes, unless the user gives another limit for the run. */
  readonly maxStallSeconds?: number;
}

/** How the cluster is built. */
interface StackSetup {
  /**
   * Returns the machines and networks. Settings may add cables, but must not change the nodes, their roles or
   * their addresses.
   */
  topology(settings?: Settings): Topology;
  /** Returns the operating system of the nodes; without settings, the default one. */
  platform(settings?: Settings): Platform;
  /** The servers that run another system than `platform`, as in the middle of an upgrade. */
  readonly otherPlatforms?: Readonly<Record<string, Platform>>;
  /**
   * Returns the steps that build the cluster, without side effects. Each lab gets new `secrets`; a printed
   * plan gets placeholders.
   */
  plan(settings: Settings, secrets: Secrets): Plan;
  readonly secretNames: readonly string[];
  /** Without it, every change of a setting builds the cluster again. */
  readonly live?: LiveSettings;
}

/** How a running cluster takes over new values of some settings. */
export interface LiveSettings {
  accepts(name: string): boolean;
  /** Returns the steps that give a healthy cluster the values of the `changed` settings. */
  steps(settings: Settings, changed: readonly string[]): PlanStep[];
}

/** What runs on the cluster, and what faults can act on. `stackOf` derives these from the model. */
interface StackService {
  /** Returns the address, port and path at which clients reach the service. */
  service(): Service;
  /** Returns all services. Scenarios act on the first, and the other methods describe that one. */
  services(settings: Settings): readonly [MeasuredService, ...MeasuredService[]];
  /** Returns the node that holds the service when all nodes are healthy. */
  preferredActive(): string;
  /** Returns the networks, daemons and disks that faults can act on. */
  faultTargets(settings: Settings): FaultTargets;
}

/** How `lab` reads the state of a running cluster. `stackOf` derives these from the model. */
interface StackState {
  /**
   * Checks every condition of a healthy cluster. `thorough` adds the slow checks, such as test writes and
   * fsck. `isStarting` accepts a standby that could not take over, so that a flawed cluster can be started
   * and tested.
   */
  health(
    lab: Lab,
    settings: Settings,
    options: { thorough: boolean; isStarting?: boolean; signal?: AbortSignal },
  ): Promise<Health>;
  /** Returns the nodes that hold the service now. In a split brain there are several. */
  active(lab: Lab): Promise<string[]>;
  /**
   * Checks that both replicas are connected and up to date. `stuck` means that they will not recover without
   * an operator.
   */
  redundant(lab: Lab): Promise<{ ok: boolean; found: string; stuck?: boolean }>;
  monitors(lab: Lab, settings: Settings): Monitor[];
  /**
   * Reads the acknowledged records back, first from the other clients and then from each replica, and
   * compares the replicas.
   */
  readBack(
    lab: Lab,
    writers: readonly WriterData[],
    settings: Settings,
    signal: AbortSignal,
  ): Promise<ReadBackResult>;
  /** A shell command that prints a line `name version` for each relevant package. */
  readonly versionsCommand: string;
  /** Log files on the nodes that are saved with the record. */
  readonly logFiles: readonly string[];
}

/** How long the cluster takes to react. `stackOf` derives these from the model. */
interface StackTimers {
  manager(settings: Settings): ManagerFacts;
  /**
   * Returns the phases of a takeover in order. The last one, `reconnect` or `resume`, ends with the first
   * acknowledged write.
   */
  phases(takeover: Takeover, settings: Settings): PhaseMarker[];
  budget(takeover: Takeover, settings: Settings): Budget;
  /** Returns the timers of a takeover. The shortest possible stall follows from them. */
  timing(takeover: Takeover, settings: Settings): Timing;
  /** Returns how long `lab` waits for the cluster. */
  timeouts(settings: Settings): Timeouts;
  /** Returns the cluster's timers, so that a wait can end early once the cluster has stopped changing. */
  waits(settings: Settings): Waits;
}

/** What only a twin has. A twin is a copy of a user's cluster, built from its configuration files. */
interface StackTwin {
  /** Returns the facts of the twin. Present if the stack is a twin. */
  twin?(settings: Settings): TwinFacts;
  /** Returns the user's scripts in a twin, for excerpts on the terminal. Records do not keep them. */
  scripts?(): Script[];
  /**
   * Audits a twin's files as these settings edit them. Afterwards, the result of `twin` for the same settings
   * includes the findings. Never throws.
   */
  audit?(settings: Settings): Promise<void>;
}

export type Secrets = Readonly<Record<string, string>>;

export interface ReadBackResult {
  /** Text of the records file as each reader saw it. */
  texts: {
    client: string;
    reader: string;
    text: string;
    /** True if the reader is a replica that reports itself as not up to date. */
    cutOff?: boolean;
  }[];
  /**
   * An error message for each replica that should have the records but could not be read. The check for lost
   * writes then cannot pass.
   */
  unread?: string[];
  /**
   * The result of comparing the replicas, or the reason why they were not compared; null if the cluster has
   * no replicas.
   */
  replicas: FinalState['replicas'] | { notCompared: string };
}
