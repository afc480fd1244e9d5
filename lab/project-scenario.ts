import type { Fault } from './fault.ts';
import type { Topology } from './machines/topology.ts';
import type { EventKind } from './results/events/event-kinds.ts';
import type { FaultTargets, OperatorCommand } from './stack/fault-targets.ts';

/** A scenario on a user's Vagrant project. It has the checks of a measurement. */
export interface ProjectScenario {
  /** False if the scenario does the same whichever server is active. */
  readonly hasVictim: boolean;
  /**
   * Returns a fault of each kind that it injects, so that lab can name a missing program beforehand.
   * @throws UsageError if it does not apply to these machines
   */
  faults?(topology: Topology, targets: FaultTargets): Fault[];
  /** Present if it cuts a server off. That side then gets a writer too. */
  partition?(victim: string, servers: readonly string[]): ProjectPartition;
  run(stage: ProjectStage, victim: string): Promise<void>;
}

export interface ProjectPartition {
  /** The server that is cut off. */
  server: string;
  /** True if a client's machine can be cut off with it. */
  takesClient: boolean;
}

/** The actions and waits of such a scenario. None of them knows the cluster's software. */
export interface ProjectStage {
  readonly topology: Topology;
  readonly faultTargets: FaultTargets;
  readonly servers: readonly string[];
  /** The machine whose writer belongs to the side of the server that is cut off. */
  readonly cutOffMachine: string | undefined;
  /** Begins a period whose stalls are measured. It lasts until the next one begins. */
  readonly window: (name: string, title: string) => void;
  /**
   * Does the slow part of injecting these faults, and waits until the clients have got over that. Call it before
   * their window begins.
   */
  readonly prepare: (faults: readonly { fault: Fault; node: string }[]) => Promise<void>;
  /** Injects a fault, and waits for proof that it took effect. */
  readonly inject: (fault: Fault, node: string) => Promise<unknown>;
  readonly heal: (fault: Fault, node: string) => Promise<void>;
  readonly runCommand: (command: OperatorCommand) => Promise<void>;
  readonly observe: (ms: number) => Promise<void>;
  /** Waits for an event in the servers' journals, and then for another `afterMs`. */
  readonly until: (awaited: { event: EventKind }, options: { afterMs: number }) => Promise<unknown>;
  /** Returns the active server, if lab can tell which one that is. */
  readonly active: () => Promise<string | undefined>;
  /** Lets the cluster react to its faults, until the clients work steadily. @throws ClientsBlockedError */
  readonly rest: () => Promise<void>;
  /** Waits until every server runs, the cluster is healthy, and the clients work steadily. */
  readonly recover: () => Promise<void>;
  /** After `recover`: waits until the replicas should be current. @throws NotRecoveredError */
  readonly resynced: () => Promise<void>;
}
