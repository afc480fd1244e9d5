import type { Edition } from './plans/plan.ts';
import type { Settings, Stack } from '../stack.ts';
import { UsageError } from '../util/errors.ts';

/** The networks, daemons and disks of a cluster that faults can act on, and the commands of its operator. */
export interface FaultTargets {
  networks: {
    /** Networks of the topology by what runs over them; one may do everything. */
    service: string;
    replication: string;
    heartbeat: readonly string[];
    /** Leads to the quorum device. */
    quorum?: string;
    /** The servers hear each other over a serial line, too, which no cut of a network touches. */
    serialLine?: boolean;
  };
  /** Service whose orderly stop takes a server out of the cluster. */
  clusterService: string;
  /** Has that service run on a node that has dropped out of the cluster; does nothing where it runs. */
  revive: (node: string) => OperatorCommand;
  /** Lets the manager try again what has failed on a node; absent if it remembers no failures. */
  clearFailures?: (node: string) => OperatorCommand;
  /** Processes whose death is worth a run. The first one sends the heartbeats. */
  daemons: readonly Daemon[];
  /** A lost server is switched off and on before its resources are taken. */
  fences: boolean;
  /** Returns the fence devices of a server, level by level; absent if there is one level, of the lab's power switch. */
  fenceLevels?: (victim: string) => readonly FenceLevel[];
  /** The helper that has a vote. */
  quorumDevice?: string;
  /** A server resets itself instead of being switched off. Its disks are device-mapper devices of a helper. */
  sbd?: { watchdogMs: number; disks?: { node: string; names: readonly string[] } };
  /** The helper that has the data, if there are no replicas. `replication` then describes its disk. */
  sharedDisk?: string;
  /** How long a server that boots without its peer waits for it before it serves alone, by the settings of the cluster. */
  bootAlone: {
    waitMs: number;
    /** Which settings make it wait. */
    from: string;
  };
  replication: {
    /** TCP port at either end. */
    tcpPort: number;
    /** Prints the state of the replica, of a server's own and of what it knows of the other. */
    stateCommand: string;
    /** How long it waits for a silent peer before it continues alone. */
    silenceMs: number;
    /** Device-mapper device beneath the replica of each server, one linear target. Empty if the service keeps no data. */
    backingDisk: string;
    /** Where the active server mounts it. */
    mountPoint: string;
    /** The devices of further services, by mount point. */
    otherDisks?: Readonly<Record<string, string>>;
    /** After an I/O error made a server drop its disk: takes it back. */
    reattach: (node: string) => OperatorCommand;
    /** The documented way out of a split brain: what the victim alone has is thrown away. */
    discard: (victim: string, survivor: string) => OperatorCommand[];
  };
  moves: {
    /** The node that holds the service gives it away. */
    standby: (from: string) => OperatorCommand;
    /** The node that lacks the service asks for it. */
    takeover: (to: string, from: string) => OperatorCommand;
    /** Takes back what such a command leaves in force; absent where it leaves nothing. */
    forget?: (node: string) => OperatorCommand;
  };
  /** What an operator of a client types after its boot, until it has the service again; absent where nothing is needed. */
  clientReturns?: (client: string) => OperatorCommand;
}

export interface FenceLevel {
  /** The ids of those that use the lab's power switch. */
  devices: readonly string[];
  /** The longest time that it takes. */
  waitMs: number;
}

export interface Daemon {
  /** Name of its processes, as `pgrep -x` matches it: at most 15 characters. */
  process: string;
  /** The service that brings it back. */
  service: string;
  /** Its unit knows that it died, and a restart would take other units along: it is only started. */
  startsAlone?: true;
}

/** What an operator types on a node. */
export interface OperatorCommand {
  node: string;
  /** In words, as "nfs01 goes standby". */
  title: string;
  command: string;
  timeoutMs?: number;
  /** A status other than 0 is no error. */
  mayFail?: boolean | undefined;
  /** A command that runs first, on another node. */
  before?: OperatorCommand;
}

export function hasReplicas({ sharedDisk, replication }: FaultTargets): boolean {
  return sharedDisk === undefined && replication.backingDisk !== '';
}

/** Returns what faults can act on in a cluster. @throws UsageError if its stack does not define that */
export function faultTargetsOf(stack: Stack, edition: Edition, settings: Settings): FaultTargets {
  const targets = stack.anatomy(edition, settings);
  if (targets === undefined) throw new UsageError(withoutFaultTargets(stack, edition), '--edition current');
  return targets;
}

export function withoutFaultTargets({ name }: Stack, edition: Edition): string {
  return `the ${edition} edition of ${name} does not define what faults can act on`;
}
