/** How long a booting server waits for its peer if it was already degraded when it went down: 2 minutes, as in the articles. */
export const degradedWaitSeconds = 120;
/** How long it waits if it was connected. This also caps degr-wfc-timeout, as DRBD's init script reports at boot. */
export const peerWaitSeconds = 60;
/** ping-int 10 s and ping-timeout 0.5 s of DRBD (drbd.conf-8.4(5)): for this long a Primary waits for a silent replica. */
export const drbdSilenceMs = 10_500;
/** Default rate of a resync, in MiB/s (250 KiB/s in DRBD 8.3 and 8.4, drbd.conf(5)). */
export const slowestResyncMib = 0.25;

/**
 * Policies of the option fencing (drbd.conf-8.4(5)): nothing; forbid the peer to be promoted; the same, and hold every write until
 * the peer is known to be fenced.
 */
export const fencingPolicies = ['dont-care', 'resource-only', 'resource-and-stonith'] as const;
export type DrbdFencing = (typeof fencingPolicies)[number];

/** Scripts of drbd-utils that forbid the peer to be promoted by a constraint of Pacemaker, and allow it again. */
export const pacemakerHandlers = {
  'fence-peer': '/usr/lib/drbd/crm-fence-peer.sh',
  'unfence-peer': '/usr/lib/drbd/crm-unfence-peer.sh',
} as const;

/** Space for external meta-data without an index: 36 KiB and a 32768th of the device (drbd.conf-8.4(5)), whole MiB. */
export function metaDiskMib(deviceMib: number): number {
  return Math.ceil(36 / 1024 + deviceMib / 32_768);
}

/** One minor of /proc/drbd (DRBD 8.4). */
export interface DrbdState {
  connection: string;
  role: string;
  peerRole: string;
  disk: string;
  peerDisk: string;
  outOfSyncKib: number;
}

/** @returns undefined when the text has no such minor or it is unconfigured */
export function parseProcDrbd(text: string, minor: number): DrbdState | undefined {
  const pattern = `^ *${minor}: cs:(\\S+) ro:(\\w+)/(\\w+) ds:(\\w+)/(\\w+)([\\s\\S]*?)(?=^ *\\d+: cs:|$(?![\\s\\S]))`;
  const found = new RegExp(pattern, 'm').exec(text);
  if (found === null) return undefined;
  const [, connection = '', role = '', peerRole = '', disk = '', peerDisk = '', counters = ''] = found;
  return {
    connection,
    role,
    peerRole,
    disk,
    peerDisk,
    outOfSyncKib: Number(/\boos:(\d+)/.exec(counters)?.[1]),
  };
}

/** Returns what keeps the replicas from being connected and up to date, as a server sees it. */
export function drbdProblems(state: DrbdState | undefined, server: string, peer: string): string[] {
  if (state === undefined) return [`DRBD is not running on ${server}`];
  const { connection, disk, peerDisk } = state;
  const ofDisk = (name: string, found: string): string[] => {
    if (found === 'UpToDate') return [];
    return ['Diskless', 'Failed'].includes(found)
      ? [`${name} has no disk`]
      : [`the replica of ${name} is not up to date (${found})`];
  };
  if (state.peerRole === 'Unknown')
    return [...ofDisk(server, disk), `DRBD on ${server} is not connected to ${peer} (${connection})`];
  const disks = [...ofDisk(server, disk), ...ofDisk(peer, peerDisk)].sort();
  return disks.length > 0 || connection === 'Connected'
    ? disks
    : [`DRBD on ${server} is still in ${connection}`];
}

/** Returns the state in the usual notation, e.g. `Connected Primary/Secondary UpToDate/UpToDate`. */
export function describeDrbd(state: DrbdState | undefined): string {
  return state === undefined
    ? 'unconfigured'
    : `${state.connection} ${state.role}/${state.peerRole} ${state.disk}/${state.peerDisk}`;
}
