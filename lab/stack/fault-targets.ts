/** The networks, daemons and disks of a cluster that faults can act on, and the commands of its operator. */
export interface FaultTargets {
  networks: {
    /** The network that carries each kind of traffic. One network may carry all of them. */
    service: string;
    replication: string;
    heartbeat: readonly string[];
    /** The network on which the servers reach the quorum device, if any. */
    quorum?: string;
    /** True if heartbeats also use a serial line, which a network cut does not affect. */
    serialLine?: boolean;
  };
  /** The systemd service of the cluster manager. Stopping it takes a server out of the cluster. */
  clusterService: string;
  /** Returns a command that starts the cluster manager on a node, unless it is already running. */
  revive: (node: string) => OperatorCommand;
  /**
   * Returns a command that clears the failures of a node, so that the manager retries. Absent if it tracks no
   * failures.
   */
  clearFailures?: (node: string) => OperatorCommand;
  /** The daemons that scenarios may kill. The first one sends the heartbeats. */
  daemons: readonly Daemon[];
  /** True if the cluster fences a lost server before it takes over its resources. */
  fences: boolean;
  /** Returns the fencing levels of a server in order. Absent if the only level is the lab's power switch. */
  fenceLevels?: (victim: string) => readonly FenceLevel[];
  /** How much longer than a virtual machine a server takes to boot. */
  bootDelayMs?: number;
  /** Two servers that can run the service, if they have different releases of their system. */
  midUpgrade?: { older: string; newer: string };
  /** The helper node that runs the quorum device. */
  quorumDevice?: string;
  /**
   * Present with SBD, where a server resets itself. `disks` names the SBD disks, which are device-mapper
   * devices on a helper node.
   */
  sbd?: { watchdogMs: number; disks?: { node: string; names: readonly string[] } };
  /**
   * The helper node with the shared disk, if there are no replicas. `replication` then describes that disk.
   */
  sharedDisk?: string;
  /** How long a server that boots alone waits for its peer before it starts the service. */
  bootAlone: {
    waitMs: number;
    /** Names the settings that cause this wait, for messages. */
    from: string;
  };
  replication: {
    /** The TCP port of the replication, on both servers. */
    tcpPort: number;
    /** A command that prints the state of a server's replica, and what the server knows about its peer's. */
    stateCommand: string;
    /** How long the replication waits for a silent peer before it continues alone. */
    silenceMs: number;
    /** True if writes then stay blocked until the peer is fenced (default: `fences`). */
    waitsForFencing?: boolean | undefined;
    /**
     * The backing disk of each replica: a device-mapper device with one linear target. Empty if the service
     * stores no data.
     */
    backingDisk: string;
    /** Where the active server mounts the data. */
    mountPoint: string;
    /** The devices of any additional services, by mount point. */
    otherDisks?: Readonly<Record<string, string>>;
    /** Returns a command that attaches the disk again after an I/O error has detached it. */
    reattach: (node: string) => OperatorCommand;
    /** Returns the commands that resolve a split brain. Data that only the victim has is discarded. */
    discard: (victim: string, survivor: string) => OperatorCommand[];
  };
  moves: {
    /** Returns a command that moves the service away from the active node. */
    standby: (from: string) => OperatorCommand;
    /** Returns a command with which the standby takes the service over. */
    takeover: (to: string, from: string) => OperatorCommand;
    /** Returns a command that removes the constraint left by such a move. Absent if moves leave none. */
    forget?: (node: string) => OperatorCommand;
  };
  /** Returns a command that reconnects a client to the service after a reboot. Absent if none is needed. */
  clientReturns?: (client: string) => OperatorCommand;
}

export interface FenceLevel {
  /** The ids of the devices on this level that use the lab's power switch. */
  devices: readonly string[];
  /** The longest time that fencing on this level can take. */
  waitMs: number;
}

export interface Daemon {
  /** Name of its processes, as `pgrep -x` matches it: at most 15 characters. */
  process: string;
  /** The systemd service that starts the daemon. */
  service: string;
  /**
   * After a kill, bring the daemon back with `systemctl start`, because `restart` would also restart other
   * units.
   */
  startsAlone?: true;
}

/** A shell command that an operator runs on a node. */
export interface OperatorCommand {
  node: string;
  /** A description, e.g. "nfs01 goes standby". */
  title: string;
  command: string;
  /** Its standard input, which the record does not keep. */
  input?: string;
  timeoutMs?: number;
  /** If true, an exit status other than 0 is ignored. */
  mayFail?: boolean | undefined;
  /** A command that runs first, on another node. */
  before?: OperatorCommand;
}

export function hasReplicas({ sharedDisk, replication }: FaultTargets): boolean {
  return sharedDisk === undefined && replication.backingDisk !== '';
}
