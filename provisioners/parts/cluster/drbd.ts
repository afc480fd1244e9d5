/**
 * The articles' degr-wfc-timeout, which applies if a booting server was already degraded when it went down.
 */
export const degradedWaitSeconds = 120;
/**
 * How long a booting server waits if it was connected when it went down (wfc-timeout). This also caps
 * degr-wfc-timeout.
 */
export const peerWaitSeconds = 60;
/**
 * The values of DRBD's fencing option (drbd.conf-8.4(5)). dont-care does nothing. resource-only prevents the
 * promotion of the peer. resource-and-stonith also suspends writes until the peer is known to be fenced.
 */
export const fencingPolicies = ['dont-care', 'resource-only', 'resource-and-stonith'] as const;
export type DrbdFencing = (typeof fencingPolicies)[number];

/**
 * The drbd-utils scripts that add and remove the Pacemaker constraint that prevents the promotion of the
 * peer.
 */
export const pacemakerHandlers = {
  'fence-peer': '/usr/lib/drbd/crm-fence-peer.sh',
  'unfence-peer': '/usr/lib/drbd/crm-unfence-peer.sh',
} as const;

/**
 * Returns the size of unindexed external meta-data: 36 KiB plus 1/32768 of the device (drbd.conf-8.4(5)),
 * rounded up to MiB.
 */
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
  /** Whether DRBD blocks all I/O, e.g. until the peer is fenced. */
  suspended: boolean;
  /** NaN if the text has no `oos:` counter. */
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
    suspended: /^ [ABC ] s/.test(counters),
    outOfSyncKib: Number(/\boos:(\d+)/.exec(counters)?.[1]),
  };
}

/**
 * Lists the problems in the DRBD state of `server`; none if it is Connected and both replicas are UpToDate.
 */
export function drbdProblems(state: DrbdState | undefined, server: string, peer: string): string[] {
  if (state === undefined) return [`DRBD is not running on ${server}`];
  const { connection, disk, peerDisk } = state;
  const diskProblems = (name: string, found: string): string[] => {
    if (found === 'UpToDate') return [];
    return ['Diskless', 'Failed'].includes(found)
      ? [`${name} has no disk`]
      : [`the replica of ${name} is not up to date (${found})`];
  };
  if (state.peerRole === 'Unknown')
    return [...diskProblems(server, disk), `DRBD on ${server} is not connected to ${peer} (${connection})`];
  const disks = [...diskProblems(server, disk), ...diskProblems(peer, peerDisk)].sort();
  if (state.suspended) return [...disks, `DRBD on ${server} has suspended all I/O`];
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
