import type { TimelineEvent } from '../../results/events/timeline.ts';
import {
  afterPowerLoss,
  hasFault,
  hasUsableDisk,
  isInSync,
  isPrimary,
  type ClusterState,
  type ReplicaState,
  type ServerState,
} from '../../results/state/cluster-state.ts';
import { restarts, type FaultEffects } from '../../results/events/fault-effects.ts';

type Change = (server: ServerState, event: TimelineEvent, state: ClusterState) => void;

/**
 * Returns the state after an event. Never modifies `before`, and returns that same object if the event
 * changes nothing.
 */
export function nextState(before: ClusterState, event: TimelineEvent): ClusterState {
  const { kind, node = '', subject = '' } = event;
  const changeNode = changesToNode[kind];
  const changeSubject = changesToSubject[kind];
  if (changeNode === undefined && changeSubject === undefined && !isVolumeEvent(event)) return before;
  // This runs for most events of a run, and structuredClone takes nearly three times as long as JSON.parse.
  const json = JSON.stringify(before);
  const state = JSON.parse(json) as ClusterState;
  const serverNamed = (name: string): ServerState | undefined =>
    Object.hasOwn(state.servers, name) ? state.servers[name] : undefined;
  const server = serverNamed(node);
  const subjectServer = serverNamed(subject);
  if (server === undefined && subjectServer === undefined) return before;
  if (server !== undefined && isFromMonitor(event)) markWatched(server);
  if (server !== undefined && isVolumeEvent(event)) updateReplica(server, event);
  if (server !== undefined) changeNode?.(server, event, state);
  if (subjectServer !== undefined && subjectServer !== server) changeSubject?.(subjectServer, event, state);
  updateBehindSince(state, event.atMs);
  return JSON.stringify(state) === json ? before : state;
}

const isVolumeEvent = ({ source, kind }: TimelineEvent): boolean =>
  source === 'drbd' || kind === 'promoted' || kind === 'demoted';

/**
 * Events about addresses count too, because after a boot DRBD reports nothing until the cluster manager
 * starts it.
 */
const isFromMonitor = (event: TimelineEvent): boolean =>
  isVolumeEvent(event) || (event.kind.startsWith('address-') && event.source === 'kernel');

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
    Object.assign(replica, { primary: false, connection: 'Off', volumes: {} });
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
    server.mounted ||= subject.startsWith('drbd');
  },
  unmounted: (server, { subject = '' }) => {
    if (subject.startsWith('drbd')) Object.assign(server, { mounted: false, serves: false });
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

function updateReplica(server: ServerState, { source, kind, subject = '', drbd = {} }: TimelineEvent): void {
  if (server.power === 'down') return;
  const { change, object, connection } = drbd;
  const known = Object.hasOwn(server.replicas, subject) ? server.replicas[subject] : undefined;
  const replica: ReplicaState = known ?? {
    primary: false,
    connection: 'Connected',
    volumes: {},
    behindSinceMs: null,
  };
  server.replicas = { ...server.replicas, [subject]: replica };
  if (kind === 'promoted') Object.assign(server, { joining: null, started: true });
  if (kind === 'promoted' || kind === 'demoted') replica.primary = kind === 'promoted';
  if (kind === 'demoted' && !isPrimary(server)) server.serves = false;
  // If the source is `kernel`, a shared disk was mounted or unmounted. It has no replication link, so it
  // always counts as connected.
  if (source === 'kernel') replica.connection = 'Connected';
  if (object === 'connection')
    replica.connection = change === 'destroy' ? 'Off' : (connection ?? replica.connection);
  updateVolume(replica, drbd);
}

function updateVolume(replica: ReplicaState, drbd: NonNullable<TimelineEvent['drbd']>): void {
  const { change, object, volume, disk, 'peer-disk': peerDisk, replication } = drbd;
  if (volume === undefined || !/^\d+$/.test(volume)) return;
  // DRBD detaches its disk whenever it is stopped. The data is intact, so reset the volume's state, as after
  // a power loss.
  if (change === 'destroy' && object === 'device') replica.volumes[volume] = {};
  replica.volumes[volume] = {
    ...replica.volumes[volume],
    ...(disk !== undefined && { disk }),
    ...(peerDisk !== undefined && { peerDisk }),
    ...(replication !== undefined && { replication }),
  };
}

/**
 * Marks a replica as behind when a primary can write without it, and clears the mark once it is in sync
 * again.
 */
function updateBehindSince({ servers }: ClusterState, atMs: number): void {
  const all = Object.values(servers).flatMap(({ replicas }) => Object.entries(replicas));
  for (const [resource, replica] of all) {
    const primaries = all.flatMap(([name, each]) => (name === resource && each.primary ? [each] : []));
    const isLeftOut = primaries.some((each) => each !== replica && each.connection !== 'Connected');
    const isReplicating = Object.values(replica.volumes).some(
      ({ replication }) => replication === 'Established',
    );
    // A server may not have noticed yet that its peer has disconnected, so the peer must report `Connected`
    // too.
    const hasPeer = all.some(
      ([name, each]) => name === resource && each !== replica && each.connection === 'Connected',
    );
    const takesWrites =
      primaries.length > 0 && all.some(([name, each]) => name === resource && hasUsableDisk(each));
    if (isLeftOut || (takesWrites && !hasUsableDisk(replica))) replica.behindSinceMs ??= atMs;
    else if (isReplicating && isInSync(replica) && hasPeer) replica.behindSinceMs = null;
  }
}
