import type { EventKind } from './events/event-kinds.ts';

/** An event that ends a phase. If `subject` is given, the event must be about that resource or device. */
export type Ending = readonly [kind: EventKind, subject?: string];

/** Describes a phase of a stall, for all stacks. To add a phase, add an entry to the table below. */
export interface PhaseFacts {
  /** Its name in reports. */
  label: string;
  /** The condition that ends the phase, as part of a sentence. */
  endsWhen: string;
  /**
   * The line that marks the end of the phase in a timeline (default: `endsWhen`). `{node}` is where it
   * happened, `{subject}` what the event is about, and `{replication}` the program that replicates the data.
   */
  happens?: string;
  /** Number of its colour, 1 to 8. Phases that usually follow each other have different ones. */
  colour: 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8;
  /**
   * The earliest of these events ends the phase. With `[]`, the end is derived from the cluster's state
   * instead. If the field is omitted, the phase lasts until the stall ends, unless the stack passes its own
   * `ends` to `phase()`.
   */
  ends?: readonly Ending[];
  /**
   * The settings that can determine the length of the phase. The first one that the stack has is reported.
   */
  settings?: readonly string[];
  /** Set for a phase in which the service runs, but the client's next write has not been acknowledged yet. */
  ofClient?: true;
}

const served: readonly Ending[] = [['serving'], ['vm-serving'], ['connection-accepted']];
const startService: PhaseFacts = {
  label: 'start service',
  endsWhen: 'the service runs',
  happens: 'the service runs on {node}',
  colour: 5,
  ends: served,
};

const table = {
  // the service moves because its server is lost
  detect: {
    label: 'detect failure',
    endsWhen: 'the silent server is declared dead',
    happens: '{node} declares {subject} dead',
    colour: 1,
    ends: [['peer-dead']],
    settings: ['deadtime', 'token', 'advert_int'],
  },
  fence: {
    label: 'fence',
    endsWhen: 'the lost server is fenced',
    happens: '{subject} is fenced',
    colour: 8,
    ends: [['fenced']],
    settings: ['fencing'],
  },
  decide: {
    label: 'decide',
    endsWhen: 'the cluster manager starts the first resource',
    happens: 'the cluster manager of {node} starts the first resource',
    colour: 7,
    ends: [['resource-starting', 'drbd']],
  },
  'peer-probe': {
    label: 'probe joining server',
    endsWhen: 'Pacemaker has probed the server that has just joined, and continues',
    colour: 6,
    ends: [],
  },

  // something fails
  replica: { label: 'wait for the replica', endsWhen: 'DRBD gives up on its peer', colour: 3, ends: [] },
  'failed-start': { label: 'failed start', endsWhen: 'the start has failed', colour: 6, ends: [] },
  trouble: {
    label: 'other trouble',
    endsWhen: 'the problem shown in the timeline has ended',
    colour: 5,
    ends: [],
  },
  monitor: { label: 'wait for a monitor', endsWhen: 'the cluster manager reacts', colour: 2, ends: [] },
  'failed-stop': {
    label: 'failed stop',
    endsWhen: 'the stop has failed',
    colour: 4,
    ends: [],
  },

  // a planned move of the service; `held-up` is the part of the stall before the move began, e.g. because of
  // a resync
  'held-up': {
    label: 'wait before the move',
    endsWhen: 'the move is ordered',
    colour: 8,
    ends: [['standby-requested'], ['shutdown-begun']],
  },
  unexport: {
    label: 'stop exports',
    endsWhen: 'the exports have stopped',
    colour: 7,
    ends: [['resource-stopped', 'exportfs']],
  },
  unmount: {
    label: 'unmount',
    endsWhen: 'the file system is unmounted, or that has failed',
    colour: 4,
    ends: [['resource-stopped', 'fs']],
  },
  release: {
    label: 'release',
    endsWhen: 'the previously active server has released the service',
    colour: 1,
    ends: [['takeover-begun'], ['resource-starting', 'drbd']],
    settings: ['autoFailback'],
  },
  'manager-restart': {
    label: 'restart cluster manager',
    endsWhen: 'the cluster manager has restarted',
    colour: 7,
    ends: [['manager-started']],
    settings: ['deadtime'],
  },
  form: {
    label: 'form cluster',
    endsWhen: 'the cluster has formed and starts the service',
    colour: 6,
    ends: [['takeover-begun'], ['resource-starting']],
  },

  // the new server starts the service; with heartbeat, a step counts as finished when the next script starts
  address: {
    label: 'move address',
    endsWhen: 'the service address is up',
    happens: '{node} has the service address',
    colour: 2,
    ends: [
      ['resource-starting', 'drbddisk'],
      ['resource-started', 'vip'],
    ],
  },
  promote: {
    label: 'promote disk',
    endsWhen: 'the replica is promoted',
    happens: '{replication} on {node} becomes primary',
    colour: 3,
    ends: [['promoted'], ['resource-starting', 'Filesystem'], ['resource-started', 'drbd']],
  },
  mount: {
    label: 'mount',
    endsWhen: 'the file system is mounted',
    happens: '{node} has mounted the file system',
    colour: 4,
    ends: [
      ['mounted', 'drbd0'],
      ['resource-started', 'fs'],
    ],
  },
  nfs: {
    label: 'start NFS',
    endsWhen: 'the NFS server runs',
    colour: 7,
    // In heartbeat-etch-iscsi the target starts right after NFS, so its start shows that NFS is up.
    ends: [['resource-starting', 'iscsi-target']],
  },
  boot: {
    label: 'boot virtual machine',
    endsWhen: 'the virtual machine has booted',
    colour: 7,
    ends: [['vm-up']],
  },
  fsck: {
    label: 'check file system',
    endsWhen: 'the file system of the virtual machine is checked',
    colour: 8,
    ends: [['vm-checked']],
  },
  serve: startService,
  export: {
    label: 'export',
    endsWhen: 'the directory is exported',
    happens: '{node} exports the directory',
    colour: 8,
    ends: [['serving'], ['resource-started', 'exportfs']],
  },
  lun: { label: 'add LUNs', endsWhen: 'the target has its LUNs', colour: 8, ends: served },
  database: { label: 'recover database', endsWhen: 'the database has recovered', colour: 7, ends: served },
  'other-resources': {
    label: 'other resources',
    endsWhen: 'the other resources run',
    colour: 1,
    ends: served,
  },
  unblock: { label: 'open port', endsWhen: 'portblock has opened the port', colour: 3, ends: served },
  'give-up': {
    label: 'failed takeover',
    endsWhen: 'the other server gives up its failed takeover',
    colour: 5,
    ends: [['takeover-complete']],
  },

  // the service does not move, but the clients cannot use it
  outage: {
    label: 'blocked by the fault',
    endsWhen: 'the fault is healed, or DRBD gives up on its peer',
    colour: 1,
    ends: [['fault-lifted'], ['replication-lost']],
  },
  'server-boot': {
    label: 'boot server',
    endsWhen: 'the server has booted',
    happens: '{node} has booted',
    colour: 1,
    // A fault that takes a node down counts as healed once the node has booted.
    ends: [['fault-healed']],
  },
  start: startService,
  restart: {
    label: 'restart service',
    endsWhen: 'the service runs again',
    happens: 'the service runs again on {node}',
    colour: 5,
    ends: served,
  },

  // no server can take over; `server-boot` and `form` belong here, too
  'no-server': {
    label: 'no server is up',
    endsWhen: 'a server gets power',
    colour: 8,
    ends: [],
  },
  'wait-for-peer': {
    label: 'wait for the other server',
    endsWhen: 'the wait for the other server ends',
    colour: 7,
    ends: [],
  },
  connect: { label: 'connect replicas', endsWhen: 'the replicas are connected', colour: 2, ends: [] },
  'no-data': {
    label: 'no current data',
    endsWhen: 'a server with current data is back',
    colour: 5,
    ends: [],
  },
  'no-quorum': {
    label: 'no quorum',
    endsWhen: 'a server has quorum again',
    colour: 2,
    ends: [],
  },
  'fence-failed': {
    label: 'fencing fails',
    endsWhen: 'the lost server is fenced, or is back',
    colour: 5,
    ends: [],
  },
  unexplained: {
    label: 'unexplained time',
    endsWhen: 'lab can tell again what the client is waiting for',
    colour: 8,
    ends: [],
  },

  // the service runs, but the client still waits; `arp` is not `ofClient`, because announcing the address is
  // the cluster's job
  arp: {
    label: 'stale ARP entry',
    endsWhen: 'the client learns the new MAC address',
    colour: 8,
    ends: [['address-announcer'], ['address-asked']],
  },
  reconnect: {
    label: 'client retries',
    endsWhen: 'the client is connected again',
    colour: 6,
    ofClient: true,
  },
  grace: {
    label: 'grace period',
    endsWhen: 'the grace period is over',
    colour: 7,
    ends: [['grace-ended']],
    ofClient: true,
  },
  resume: { label: 'resume writing', endsWhen: 'the client writes again', colour: 8, ofClient: true },
  resync: {
    label: 'resync',
    endsWhen: 'the client writes again',
    colour: 7,
    ofClient: true,
  },
  write: { label: 'slow write', endsWhen: 'the write is acknowledged', colour: 6, ofClient: true },

  // the phases of a wait for a file lock; a second takeover can cut the first grace period short
  away: { label: 'service down', endsWhen: 'the service is back', colour: 1 },
  'lock-grace': { label: 'grace period', endsWhen: 'the grace period ends', colour: 7 },
  'lock-grace-cut': { label: 'grace period', endsWhen: 'the service stops again', colour: 7 },
  'away-again': { label: 'service down again', endsWhen: 'the service is back again', colour: 2 },
  'lock-grace-again': { label: 'second grace period', endsWhen: 'the second grace period ends', colour: 8 },
  'lock-retry': {
    label: 'next attempt',
    endsWhen: 'the client asks again, and gets an answer',
    colour: 6,
    ofClient: true,
  },

  open: { label: 'still waiting', endsWhen: 'the window ends', colour: 8 },
} as const satisfies Record<string, PhaseFacts>;

export type PhaseName = keyof typeof table;

/** Every phase that the built-in stacks have. Users' own stacks may name others. */
export const phases: Readonly<Record<PhaseName, PhaseFacts>> = table;

/** Returns the table's entry for a phase; undefined for a phase that a user's own stack defines. */
export function phaseFacts(name: string): PhaseFacts | undefined {
  return Object.hasOwn(phases, name) ? phases[name as PhaseName] : undefined;
}

/** Returns true for a phase in which the service is back, but the client does not write yet. */
export const isClientPhase = (name: string): boolean => phaseFacts(name)?.ofClient === true;

export function phaseLabel(name: string): string {
  return phaseFacts(name)?.label ?? name;
}

/**
 * A phase can occur twice in a stall. For comparisons, this merges phases of the same name and sums their
 * times.
 */
export function summedByName<P extends { name: string; seconds: number | null }>(all: readonly P[]): P[] {
  const byName = new Map<string, P>();
  for (const phase of all) {
    const known = byName.get(phase.name);
    const seconds = Math.round(1000 * ((known?.seconds ?? 0) + (phase.seconds ?? 0))) / 1000;
    byName.set(phase.name, known === undefined || known.seconds === null ? phase : { ...known, seconds });
  }
  return [...byName.values()];
}

/**
 * Returns the colour number of a phase, 1 to 8. For a phase that is not in the table, it is derived from the
 * name.
 */
export function phaseColour(name: string): number {
  const sum = Array.from(name).reduce((total, letter) => total + letter.charCodeAt(0), 0);
  return phaseFacts(name)?.colour ?? 1 + (sum % 8);
}
