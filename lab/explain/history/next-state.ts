import type { TimelineEvent } from '../../results/events/timeline.ts';
import {
  afterPowerLoss,
  hasFault,
  isPrimary,
  type ClusterState,
  type ServerState,
} from '../../results/state/cluster-state.ts';
import { restarts, type FaultEffects } from '../../results/events/fault-effects.ts';
import {
  healthyReplica,
  stoppedReplica,
  type ReplicaState,
  isFromReplica,
} from '../../results/state/replica-state.ts';
import { isReplicatedDevice, replicationIn } from '../../software/replications.ts';

type Change = (server: ServerState, event: TimelineEvent, state: ClusterState) => void;

/**
 * Returns the state after an event. Never modifies `before`, and returns that same object if the event
 * changes nothing.
 */
export function nextState(before: ClusterState, event: TimelineEvent): ClusterState {
  const { kind, node = '', subject = '' } = event;
  const changeNode = changesToNode[kind];
  const changeSubject = changesToSubject[kind];
  if (changeNode === undefined && changeSubject === undefined && !isReplicaEvent(event)) return before;
  // This runs for most events of a run, and structuredClone takes nearly three times as long as JSON.parse.
  const json = JSON.stringify(before);
  const state = JSON.parse(json) as ClusterState;
  const serverNamed = (name: string): ServerState | undefined =>
    Object.hasOwn(state.servers, name) ? state.servers[name] : undefined;
  const server = serverNamed(node);
  const subjectServer = serverNamed(subject);
  if (server === undefined && subjectServer === undefined) return before;
  if (server !== undefined && isFromMonitor(event)) markWatched(server);
  if (server !== undefined && isReplicaEvent(event)) updateReplica(server, event);
  if (server !== undefined) changeNode?.(server, event, state);
  if (subjectServer !== undefined && subjectServer !== server) changeSubject?.(subjectServer, event, state);
  updateBehindSince(state, event.atMs);
  return JSON.stringify(state) === json ? before : state;
}

const isReplicaEvent = (event: TimelineEvent): boolean =>
  isFromReplica(event) || event.kind === 'promoted' || event.kind === 'demoted';

/**
 * Events about addresses count too, because after a boot a replica reports nothing until the cluster manager
 * starts it.
 */
const isFromMonitor = (event: TimelineEvent): boolean =>
  isReplicaEvent(event) || (event.kind.startsWith('address-') && event.source === 'kernel');

const hasPowerFault = ({ effects }: ServerState, power: FaultEffects['power']): boolean =>
  effects.some((each) => each.power === power);

function markWatched(server: ServerState): void {
  // A rebooting server counts as `booting` while it is still shutting down and logging, so its events do not
  // prove that it is back.
  if (server.power === 'booting' && !hasPowerFault(server, 'rebooted')) server.power = 'up';
  server.watched = true;
}

function losePower(server: ServerState, power: 'down' | 'booting' | 'unreachable'): void {
  Object.assign(server, afterPowerLoss(), { power });
  for (const replica of Object.values(server.replicas))
    Object.assign(replica, stoppedReplica(), { primary: false });
}

/** Records that the latest fault took the server down. */
function goDown(server: ServerState): void {
  server.downBy = server.faults.at(-1) ?? null;
  losePower(server, restarts(server.effects.at(-1)) ? 'booting' : 'down');
}

const without = (names: readonly string[], name = ''): string[] => names.filter((each) => each !== name);

const markBusy: Change = (server, { subject = '' }) => {
  server.busy = [...without(server.busy, subject), subject];
  server.started = true;
};
const markFinished: Change = (server, { subject, kind }) => {
  server.busy = without(server.busy, subject);
  server.failed ||= kind === 'resource-failed';
};
const markServing: Change = (server) => {
  if (server.power === 'booting') server.power = 'up';
  if (server.power === 'up') Object.assign(server, { serves: true, joining: null, started: true });
};

/**
 * How each kind of event changes the server on which it happened. For fault events, `subject` is the name of
 * the fault.
 */
const changesToNode: Partial<Record<string, Change>> = {
  'fault-injected': (server, { subject = '', effects = {} }) => {
    server.faults.push(subject);
    server.effects.push(effects);
    if (effects.power === 'frozen') server.power = 'frozen';
    else if (effects.power === 'off' || effects.power === 'reset') goDown(server);
  },
  'node-lost': (server, { source }) => {
    if (source === 'console') losePower(server, 'down'); // Its console shows that it has crashed or halted itself.
    else if (server.power === 'up' && hasFault(server)) goDown(server);
  },
  // `node-lost` can have a time just before the fault, and the handler above then ignores it. In that case,
  // mark the server down here.
  'fault-proven': (server) => {
    const power = server.effects.at(-1)?.power;
    if (server.power === 'up' && hasFault(server) && (power === 'halted' || power === 'rebooted'))
      goDown(server);
  },
  'fault-lifted': (server, { subject, effects }) => {
    if (server.power === 'frozen' && effects?.power === 'frozen') server.power = 'up';
    else if (server.power === 'down' && subject === server.downBy) server.power = 'booting';
  },
  'fault-healed': (server, { subject }) => {
    // Remove only one entry, because a server can have the same fault twice, e.g. on two cables.
    const healed = server.faults.indexOf(subject ?? '');
    server.faults = server.faults.filter((_, n) => n !== healed);
    server.effects = server.effects.filter((_, n) => n !== healed);
    if (server.downBy === subject) server.downBy = null;
    if (server.power === 'booting') server.power = 'up';
  },
  'reset-itself': (server) => {
    losePower(server, 'booting');
  },
  'contact-lost': (server) => {
    const { joining, started } = server;
    losePower(server, 'unreachable');
    Object.assign(server, { joining, started });
  },
  'server-rebooted': (server) => {
    losePower(server, 'unreachable');
  },
  'contact-regained': (server) => {
    server.power = 'up';
  },
  'quorum-lost': (server) => {
    server.lostQuorum = true;
  },
  'quorum-acquired': (server) => {
    server.lostQuorum = false;
  },
  'became-master': (server) => {
    Object.assign(server, { started: true, joining: null });
  },
  'became-backup': (server) => {
    server.joining = null;
  },
  'monitor-ended': (server) => {
    server.watched = false;
  },
  'takeover-begun': (server) => {
    Object.assign(server, { busy: ['takeover'], started: true, joining: null });
  },
  // heartbeat does not log the end of a script or of a resource release, so clear `busy` on all servers.
  'takeover-complete': (server, _event, { servers }) => {
    for (const each of Object.values(servers)) each.busy = [];
    Object.assign(server, { started: true, joining: null });
  },
  'resource-starting': markBusy,
  'resource-stopping': markBusy,
  'resource-started': markFinished,
  'resource-stopped': markFinished,
  'resource-failed': markFinished,
  mounted: (server, { subject = '' }) => {
    server.mounted ||= isReplicatedDevice(subject);
  },
  unmounted: (server, { subject = '' }) => {
    if (isReplicatedDevice(subject)) Object.assign(server, { mounted: false, serves: false });
  },
  'address-added': (server, { subject = '' }) => {
    server.addresses = [...without(server.addresses, subject), subject];
  },
  'address-removed': (server, { subject }) => {
    server.serves &&= !server.addresses.includes(subject ?? '');
    server.addresses = without(server.addresses, subject);
  },
  serving: markServing,
  'vm-serving': markServing,
  'service-holder': markServing,
  'connection-accepted': markServing,
};

/** How each kind of event changes the server named in its `subject`, e.g. the peer that was declared dead. */
const changesToSubject: Partial<Record<string, Change>> = {
  'peer-dead': (server) => {
    server.declaredDead = true;
    server.wasDeclaredDead = true;
  },
  'peer-active': (server, { node = '' }, { servers }) => {
    Object.assign(server, {
      declaredDead: false,
      fencing: null,
      power: server.power === 'booting' ? 'up' : server.power,
    });
    const both = [server, servers[node] ?? server];
    const isRunning = both.some(({ joining }) => joining === null);
    for (const each of both)
      if (each.power === 'up' || each.power === 'unreachable') each.joining = isRunning ? null : 'met';
  },
  'fence-asked': (server) => {
    server.fencing ??= 'asked';
  },
  'fence-confirmed': (server) => {
    server.fencing = null;
  },
  'fence-failed': (server) => {
    server.fenceFailures += 1;
    // Clear the request if the server does not count as dead, e.g. because it has rejoined in the meantime.
    server.fencing = server.declaredDead ? 'failed' : null;
  },
  fenced: (server, { action }) => {
    Object.assign(server, { fencing: null, declaredDead: true });
    losePower(server, action === 'off' || hasPowerFault(server, 'off') ? 'down' : 'booting');
  },
  'powered-on': (server) => {
    if (server.power === 'down' && !hasPowerFault(server, 'off')) server.power = 'booting';
  },
};

function updateReplica(server: ServerState, event: TimelineEvent): void {
  const { kind, subject = '' } = event;
  if (server.power === 'down') return;
  const known = Object.hasOwn(server.replicas, subject) ? server.replicas[subject] : undefined;
  const before = known ?? { primary: false, ...healthyReplica(), behindSinceMs: null };
  const replica: ReplicaState = { ...before, ...replicationIn([event]).healthAfter(before, event) };
  server.replicas = { ...server.replicas, [subject]: replica };
  if (kind === 'promoted') Object.assign(server, { joining: null, started: true });
  if (kind === 'promoted' || kind === 'demoted') replica.primary = kind === 'promoted';
  if (kind === 'demoted' && !isPrimary(server)) server.serves = false;
}

/**
 * Marks a replica as behind when a primary can write without it, and clears the mark once it is in sync
 * again.
 */
function updateBehindSince({ servers }: ClusterState, atMs: number): void {
  const all = Object.values(servers).flatMap(({ replicas }) => Object.entries(replicas));
  for (const [resource, replica] of all) {
    const primaries = all.flatMap(([name, each]) => (name === resource && each.primary ? [each] : []));
    const isLeftOut = primaries.some((each) => each !== replica && !each.connected);
    // A server may not have noticed yet that its peer has disconnected, so the peer must be connected too.
    const hasPeer = all.some(([name, each]) => name === resource && each !== replica && each.connected);
    const takesWrites =
      primaries.length > 0 && all.some(([name, each]) => name === resource && each.usableDisk);
    if (isLeftOut || (takesWrites && !replica.usableDisk)) replica.behindSinceMs ??= atMs;
    else if (replica.sync === 'confirmed' && hasPeer) replica.behindSinceMs = null;
  }
}
