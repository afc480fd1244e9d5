import type { FaultEffects } from '../events/fault-effects.ts';
import { isInSync, type ReplicaState } from './replica-state.ts';

/** The state of a cluster at one moment, reconstructed from the events of a run. */
export interface ClusterState {
  servers: Record<string, ServerState>;
}

export interface ServerState {
  /** `unreachable`: a server of a real cluster does not answer lab, so nothing is known about it. */
  power: 'up' | 'down' | 'booting' | 'frozen' | 'unreachable';
  /** The names of the faults that are injected on it. */
  faults: string[];
  /** The effects of each of these faults. */
  effects: FaultEffects[];
  /** The name of the fault that took the server down. */
  downBy: string | null;
  /**
   * lab's monitors are running on the server. Without them, only what other machines report about the server
   * is known.
   */
  watched: boolean;
  /**
   * Set from a boot until the server is part of a running cluster: `alone` until it hears from another
   * server, then `met`.
   */
  joining: 'alone' | 'met' | null;
  /** Its cluster manager has begun to start resources since the boot. */
  started: boolean;
  /** Another server has declared it dead. */
  declaredDead: boolean;
  /** Stays true when the server has joined again. */
  wasDeclaredDead: boolean;
  /** It has reported the loss of its quorum, so it must not start resources. */
  lostQuorum: boolean;
  fencing: 'asked' | 'failed' | null;
  /** How often an attempt to fence it was reported as failed. */
  fenceFailures: number;
  /**
   * The resources that are starting or stopping on the server; `takeover` while heartbeat takes over a
   * resource group.
   */
  busy: string[];
  /** A resource has failed on the server since the boot. */
  failed: boolean;
  /**
   * By the name of the replicated resource. A file system on a shared disk counts as a replica that is primary while it is mounted.
   */
  replicas: Record<string, ReplicaState>;
  /** The service addresses that are configured on the server. */
  addresses: string[];
  mounted: boolean;
  /** Its service has started, or has answered a client. */
  serves: boolean;
}

/** Returns the state at the start of a run, when the cluster is always healthy. */
export function initialState(servers: readonly string[]): ClusterState {
  const server = (): ServerState => ({
    ...afterPowerLoss(),
    power: 'up',
    faults: [],
    effects: [],
    downBy: null,
    joining: null,
    started: true,
    declaredDead: false,
    wasDeclaredDead: false,
    fencing: null,
    fenceFailures: 0,
    replicas: {},
  });
  return { servers: Object.fromEntries(servers.map((name) => [name, server()])) };
}

export function afterPowerLoss() {
  return {
    watched: false,
    joining: 'alone',
    started: false,
    lostQuorum: false,
    busy: [],
    failed: false,
    addresses: [],
    mounted: false,
    serves: false,
  } satisfies Partial<ServerState>;
}

/** Returns the names of the servers that are up and pass a test. */
export function runningServers(
  { servers }: ClusterState,
  test: (server: ServerState) => boolean = () => true,
): string[] {
  return Object.entries(servers).flatMap(([name, server]) =>
    server.power === 'up' && test(server) ? [name] : [],
  );
}

/**
 * Returns true if a fault is active on a running server. A fault that took the server down no longer counts,
 * even if not healed.
 */
export function hasFault({ faults, downBy }: ServerState): boolean {
  return faults.some((name) => name !== downBy);
}

export function isPrimary({ replicas }: ServerState): boolean {
  return Object.values(replicas).some(({ primary }) => primary);
}

export const hasPrimary = (state: ClusterState): boolean => runningServers(state, isPrimary).length > 0;

export function isActive(server: ServerState): boolean {
  return server.serves && isPrimary(server);
}

export const hasAddress = ({ addresses }: ServerState): boolean => addresses.length > 0;

export const hasUsableDisks = ({ replicas }: ServerState): boolean =>
  Object.values(replicas).every(({ usableDisk }) => usableDisk);

export const reachesData = ({ replicas }: ServerState): boolean =>
  Object.values(replicas).every((replica) => replica.reachesData);

export const isConnected = ({ replicas }: ServerState): boolean =>
  Object.values(replicas).some(({ connected }) => connected);

export function isRedundant({ servers }: ClusterState): boolean {
  return Object.values(servers).every(
    ({ power, replicas }) => power === 'up' && Object.values(replicas).every(isInSync),
  );
}

export function isResyncing({ replicas }: ServerState): boolean {
  return Object.values(replicas).some(({ sync }) => sync === 'resyncing');
}

/**
 * Returns true if a server's replicas may lack a write that was acknowledged before `atMs` (default: any
 * write).
 */
export function isBehind({ replicas }: ServerState, atMs = Infinity): boolean {
  return Object.values(replicas).some(({ behindSinceMs }) => behindSinceMs !== null && behindSinceMs < atMs);
}

export function isCurrent(server: ServerState, atMs?: number): boolean {
  return !isBehind(server, atMs) && hasUsableDisks(server);
}

/** Returns true if a server has current data, and an operator has not taken the server out of the cluster. */
export function couldServe(server: ServerState, atMs: number): boolean {
  return (
    isCurrent(server, atMs) &&
    (isPrimary(server) || !server.effects.some(({ leavesCluster }) => leavesCluster))
  );
}

/** Returns true if a running server has lost the disk of a replica, and only an operator can reattach it. */
export function lacksDisk(server: ServerState): boolean {
  const isDetached = Object.values(server.replicas).some(({ lostDisk }) => lostDisk);
  return isDetached && server.power === 'up' && server.joining === null && !isResyncing(server);
}

export function roleOf(server: ServerState): 'active' | 'primary' | 'standby' | 'joining' {
  if (isPrimary(server)) return server.serves ? 'active' : 'primary';
  return server.joining === null ? 'standby' : 'joining';
}

/** Returns what is wrong with the replicas of a running server. */
export function defectOf(server: ServerState): 'resyncing' | 'no disk' | 'old data' | undefined {
  if (isResyncing(server)) return 'resyncing';
  if (lacksDisk(server)) return 'no disk';
  return roleOf(server) === 'standby' && !isCurrent(server) ? 'old data' : undefined;
}

export function stateInWords(server: ServerState): string {
  return server.power === 'up' ? [roleOf(server), defectOf(server)].filter(Boolean).join(', ') : server.power;
}

export function serversInWords({ servers }: ClusterState): string {
  return Object.entries(servers)
    .map(([name, server]) => `${name}: ${stateInWords(server)}`)
    .join('; ');
}
