// What DRBD's words for its states mean (drbdsetup(8), events2).
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { ReplicaHealth } from '../../results/state/replica-state.ts';

type Volumes = ReplicaHealth['volumes'];
type Volume = Volumes[string];

export function healthAfter(before: ReplicaHealth, { drbd = {} }: TimelineEvent): ReplicaHealth {
  const connection = connectionAfter(before.connection, drbd);
  const volumes = volumesAfter(before.volumes, drbd);
  const all = Object.values(volumes);
  const connected = connection === 'Connected';
  return {
    connected,
    usableDisk: all.every(({ disk }) => isUsable(disk)),
    lostDisk: all.some(({ disk }) => disk === 'Diskless' || disk === 'Failed'),
    // A diskless primary uses the disk of its peer.
    reachesData: all.every(({ disk, peerDisk }) => isUsable(disk) || (connected && isUsable(peerDisk))),
    sync: syncOf(all, connected),
    connection,
    volumes,
  };
}

function connectionAfter(before: string, { change, object, connection }: Record<string, string>): string {
  if (object !== 'connection') return before;
  return change === 'destroy' ? 'Off' : (connection ?? before);
}

function volumesAfter(before: Volumes, fields: Record<string, string>): Volumes {
  const { change, object, volume, disk, 'peer-disk': peerDisk, replication } = fields;
  if (volume === undefined || !/^\d+$/.test(volume)) return before;
  // DRBD detaches its disk whenever it is stopped. The data is intact, so forget the volume's state, as after a
  // power loss.
  const isStopped = change === 'destroy' && object === 'device';
  const now = {
    ...(!isStopped && before[volume]),
    ...(disk !== undefined && { disk }),
    ...(peerDisk !== undefined && { peerDisk }),
    ...(replication !== undefined && { replication }),
  };
  return { ...before, [volume]: now };
}

/** Also accepts the states that a good disk passes through while DRBD attaches it and compares it with the peer's. */
const isUsable = (disk = 'UpToDate'): boolean =>
  ['UpToDate', 'Consistent', 'Attaching', 'Negotiating'].includes(disk);

function syncOf(volumes: readonly Volume[], connected: boolean): ReplicaHealth['sync'] {
  if (volumes.some(({ replication = '' }) => /^Sync(?:Source|Target)$/.test(replication))) return 'resyncing';
  const isInSync = ({ disk, peerDisk, replication = 'Established' }: Volume): boolean =>
    isUsable(disk) && isUsable(peerDisk) && /^(?:Established|Verify.)$/.test(replication);
  if (!connected || !volumes.every(isInSync)) return 'none';
  return volumes.some(({ replication }) => replication === 'Established') ? 'confirmed' : 'assumed';
}

const hasDisk = ({ volumes }: ReplicaHealth, state: string): boolean =>
  Object.values(volumes).some(({ disk }) => disk === state);

export const isOutdated = (replica: ReplicaHealth): boolean => hasDisk(replica, 'Outdated');

/** DRBD promotes any other replica without `--force`, even if its data is old. */
export const needsForce = (replica: ReplicaHealth): boolean =>
  isOutdated(replica) || hasDisk(replica, 'Inconsistent');
