import type { FaultTargets, OperatorCommand } from './stack/fault-targets.ts';
import type { Check } from './check.ts';
import type { Fault } from './fault.ts';
import type { Capability, Lab } from './provider.ts';
import type { EventKind } from './results/events/event-kinds.ts';
import type { ClusterState } from './results/state/cluster-state.ts';
import type { AnyStack, Timeouts, Settings, Stack } from './stack.ts';
import type { EventLabel } from './results/events/event-labels.ts';
import { serversOf, type Topology } from './machines/topology.ts';

/**
 * A sequence of faults and waits that runs while the clients write. Its checks then judge the record of the
 * run.
 */
export interface Scenario {
  readonly name: string;
  readonly title: string;
  /** The question that the scenario answers, on one line. */
  readonly question: string;
  readonly needs: readonly Capability[];
  /** Returns the reason why the scenario does not apply to a cluster that lab builds, or undefined if it does. */
  unsuited?(cluster: { stack: Stack; settings: Settings }): string | undefined;
  /** For a scenario in YAML: each step as lab has understood it. */
  readonly stepsInWords?: readonly string[];
  readonly run: (stage: Stage) => Promise<void>;
  readonly checks: readonly Check[];
}

/** A scenario that needs no model of the cluster, so that it also runs on a user's Vagrant project. */
export interface PortableScenario extends Scenario {
  readonly withoutModel: WithoutModel;
  readonly run: (stage: BasicStage) => Promise<void>;
}

/** What lab must know of a scenario before it starts the writers in a Vagrant project. */
export interface WithoutModel {
  /**
   * The servers that it breaks. A client on one of them is left out, because its writer would go down too.
   * `named`: it names its machines itself, whichever server is active.
   */
  readonly breaks: 'active' | 'standby' | 'all' | 'named';
  /** True if it needs a second server. */
  readonly needsPeer?: true;
  /**
   * Returns a fault of each kind that needs programs in the guests, so that lab can name a missing one beforehand.
   * @throws UsageError if the scenario does not apply to these machines
   */
  readonly faults?: (topology: Topology) => Fault[];
  /**
   * Present if it cuts a server off, whose side then gets a writer too. With `takesClient`, that can be a client
   * whose machine is cut off as well.
   */
  readonly cutsOff?: (roles: Roles) => { server: string; takesClient: boolean };
}

/** The servers' roles when a scenario begins. */
export type Roles = Record<'active' | 'standby', string>;

export const isPortable = (scenario: Scenario): scenario is PortableScenario =>
  'withoutModel' in scenario && scenario.withoutModel !== undefined;

/** Returns the reason why a scenario does not apply to a cluster, or undefined if it does. */
export function whyUnsuited(
  scenario: Scenario,
  { stack, settings }: { stack: AnyStack; settings: Settings },
): string | undefined {
  if (stack.project === undefined) return scenario.unsuited?.({ stack, settings });
  if (!isPortable(scenario)) return "it needs knowledge of the cluster's software";
  const { breaks, needsPeer = false } = scenario.withoutModel;
  // A project has no machines until they have been started once.
  if (needsPeer && serversOf(stack.topology()).length === 1) return 'it needs two servers in lab.yaml';
  if (breaks === 'all' && stack.usesOnlyServers())
    return 'it takes every server down, and no target is used on another machine';
  return undefined;
}

/** Where each of the user's own scenarios was loaded from. */
export const scenarioFiles = new WeakMap<Scenario, { path: string; changedMs: number }>();

/**
 * The actions and waits that a scenario can use. Every call becomes an event of the record. A wait without a
 * `timeoutMs` takes its time limit from `timeouts`, and (except for `see`) ends early if the cluster settles
 * in a state other than the expected one.
 */
export interface Stage {
  readonly settings: Settings;
  /** Time limits of waits, derived from the settings. They do not decide whether a stall passes. */
  readonly timeouts: Timeouts;
  /**
   * Networks, daemons, disks and commands of the cluster.
   * @throws UsageError if the stack does not define them
   */
  readonly faultTargets: () => FaultTargets;
  /** The machines and their networks. */
  readonly topology: Lab['topology'];
  /**
   * Returns the NICs of a node on a network; for a bond, only the first one.
   * @throws UsageError if there is none
   */
  readonly nicsOf: (node: string, network: string) => string[];
  /** Time until the cluster declares a silent server dead. */
  readonly detectionMs: number;
  /** True if the service returns to its preferred node automatically. */
  readonly failsBack: boolean;
  /** Lets the clients write to the healthy cluster for this long. */
  readonly baseline: (ms: number) => Promise<void>;
  /** Returns the node that holds the service. @throws InfrastructureError if none or several do */
  readonly active: () => Promise<string>;
  readonly clients: readonly string[];
  readonly servers: readonly string[];
  /**
   * Returns the other server. If there are several, returns the one that holds the service, or else the
   * first.
   */
  readonly peerOf: (node: string) => string;
  /**
   * Injects a fault on a node, and waits for proof that it took effect. By then it has been active for at
   * least `elapsedMs`.
   */
  readonly inject: (fault: Fault, node: string) => Promise<{ elapsedMs: number }>;
  /** Heals an injected fault and waits until it is gone. */
  readonly heal: (fault: Fault, node: string) => Promise<void>;
  /**
   * Measures the clients' stalls while `during` runs, divides them into phases, and compares them with a
   * budget.
   */
  readonly window: (window: WindowRequest, during: () => Promise<void>) => Promise<void>;
  /** Waits until every client has had 20 more writes acknowledged. */
  readonly clientsWrite: (options?: { timeoutMs?: number }) => Promise<void>;
  /**
   * Waits until only this node holds the service. The checks then expect the service on this node at the end
   * of the run.
   */
  readonly serviceOn: (node: string, options?: { timeoutMs?: number }) => Promise<void>;
  /**
   * Waits until the replicas are connected and up to date. On a Vagrant project, the command `healthy` stands
   * for that. Set `isReliedOn` before a fault that only a redundant cluster can survive.
   */
  readonly redundant: (options?: { timeoutMs?: number; isReliedOn?: boolean }) => Promise<void>;
  /**
   * Waits until every client is back on schedule, so that no write is left out of the measurement. Gives up
   * early, with a note in the record, if a client writes too slowly to catch up.
   */
  readonly caughtUp: (options?: { timeoutMs?: number }) => Promise<void>;
  /**
   * Waits until a single node has held the service for `forMs` (default: 10 s), and returns that node. The
   * checks then expect the service on this node at the end of the run.
   */
  readonly settled: (options?: { timeoutMs?: number; forMs?: number }) => Promise<string>;
  /** Waits until both servers hold the service: a split brain. */
  readonly bothActive: (options?: { timeoutMs?: number }) => Promise<void>;
  /** Runs an operator's command on a node. @throws CommandError */
  readonly runCommand: (command: OperatorCommand) => Promise<void>;
  /** Returns what a command prints on a node. It should change nothing, and is not recorded. @throws CommandError */
  readonly read: (node: string, command: string) => Promise<string>;
  /**
   * Repeats a command on a node until its output matches a pattern. Returns the output, and adds it to the
   * record.
   */
  readonly see: (look: Look, options?: { timeoutMs?: number }) => Promise<string>;
  /**
   * Waits for an event or a state of the cluster, then waits for another `afterMs`, and returns the state. An
   * event counts if it came after the last `inject`, `heal` or `runCommand` began, and after the event of the
   * previous `until`.
   */
  readonly until: (
    awaited: AwaitedEvent | AwaitedState,
    options?: { timeoutMs?: number; afterMs?: number },
  ) => Promise<ClusterState>;
  /** Returns the state of the cluster, as derived from the events so far. */
  readonly state: () => ClusterState;
  /** Waits until the state of the cluster stops changing, but no longer than the time limit of a takeover. */
  readonly rest: () => Promise<void>;
  /** Restarts the writer of a client that has rebooted; it continues in the same file. */
  readonly writerReturns: (client: string) => Promise<void>;
  /** Waits while the clients write. */
  readonly observe: (ms: number) => Promise<void>;
  /**
   * Does the slow part of injecting these faults, and waits until the clients have got over that. Call it before
   * their window. Absent where the machines have no such work to do.
   */
  readonly prepare?: (faults: readonly { fault: Fault; node: string }[]) => Promise<void>;
  /** The machine whose writer belongs to the side of a server that the scenario cuts off. */
  readonly cutOffMachine?: string | undefined;
}

/** The members of a stage that need a model of the cluster. */
type OfModel =
  | 'timeouts'
  | 'faultTargets'
  | 'failsBack'
  | 'serviceOn'
  | 'caughtUp'
  | 'settled'
  | 'bothActive'
  | 'state'
  | 'writerReturns';

/** The stage of any cluster whose machines lab controls. What needs a model of the cluster may be absent. */
export type BasicStage = Omit<Stage, OfModel> & Partial<Pick<Stage, OfModel>>;

export const hasModel = (stage: BasicStage): stage is Stage => stage.faultTargets !== undefined;

/** A period whose stalls are measured. Heal faults inside a window, so that recovery is measured, too. */
export type WindowRequest = ServiceMoves | ServiceStays;

interface AnyWindow {
  name: string;
  title: string;
  /** The server that is active when the window opens. */
  from: string;
  /** A client whose stall is ignored, because the scenario injects a fault on it. */
  without?: string;
}

export interface ServiceMoves extends AnyWindow {
  /**
   * `node-lost`: the peer takes over because the server seems dead; `planned`: the cluster moves the service
   * on purpose.
   */
  cause: 'node-lost' | 'planned';
  /**
   * The old server keeps serving clients although its peer considers it dead, so the stall does not include
   * the detection time.
   */
  servesOn?: true;
  /** How long the scenario keeps the cluster from taking over, e.g. by withholding its quorum. */
  heldUpMs?: number;
}

export interface ServiceStays extends AnyWindow {
  cause: 'none';
  /** The cluster is allowed to move the service. If it does, the window is judged as a planned move. */
  mayMove?: true;
  /**
   * How long the fault may block the clients (default: not noticeably). It is added to the budget of the
   * stall.
   */
  outageMs?: number;
  /**
   * The shortest time for which the fault blocks the clients (default: `outageMs`), e.g. one cut of a
   * flapping link; 0 if it may not block them at all. The predicted stall is based on it.
   */
  minOutageMs?: number;
  /**
   * The event that ends the outage (default: `fault-lifted`, the fault is healed). `replication-lost`: the
   * server stops waiting for its peer's replica. `peer-dead`: the cluster gives up on a silent server.
   * `service-started`: the servers had no power, and one of them has to boot and start the service.
   * `service-restarted`: the repair restarts the service where it is, which takes up to outageMs.
   */
  outageEnds?: 'fault-lifted' | 'replication-lost' | 'peer-dead' | 'service-started' | 'service-restarted';
  /** For `service-started`: the settings that make a booted server wait for its peer. */
  waitsFor?: string;
}

/** An event that `until` waits for, e.g. `{ event: 'promoted', node: 'nfs02' }`. */
export interface AwaitedEvent {
  event: EventKind;
  node?: string;
  subject?: string;
}

export interface AwaitedState {
  /** What is awaited, in words. */
  what: string;
  state: (state: ClusterState) => boolean;
  /**
   * A machine-readable label for the event that records this wait. Checks use the label to find the event.
   */
  shows?: EventLabel;
}

/** A poll for `Stage.see`: a command that is repeated on a node until its output matches `prints`. */
export interface Look {
  /** The node to run the command on. With several nodes, a match on any of them ends the wait. */
  node: string | readonly string[];
  /** What is awaited, in words. */
  what: string;
  command: string;
  prints: RegExp;
}
