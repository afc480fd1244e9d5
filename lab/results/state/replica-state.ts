import type { TimelineEvent } from '../events/timeline.ts';

/** The state of one replica. Until its replication reports a problem, it counts as having none. */
export interface ReplicaState extends ReplicaHealth {
  primary: boolean;
  /** Since when another server may have accepted writes that this replica lacks. */
  behindSinceMs: number | null;
}

/** What a replication reports about a replica. */
export interface ReplicaHealth {
  connected: boolean;
  /** Its own disk can be read and written, and is not marked as out of date. */
  usableDisk: boolean;
  /** Its disk has failed, or is detached. */
  lostDisk: boolean;
  /** It can read and write, on its own disk or else on the peer's. */
  reachesData: boolean;
  /** Whether it is in sync with its peer. `assumed`: nothing has been reported, for or against. */
  sync: 'confirmed' | 'assumed' | 'resyncing' | 'none';
  /** In the replication's own words, e.g. `StandAlone`. Only its own code, and users' scenarios, may go by them. */
  connection: string;
  /** Likewise, by volume number. */
  volumes: Record<string, { disk?: string; peerDisk?: string; replication?: string }>;
}

export const healthyReplica = (): ReplicaHealth => ({
  connected: true,
  usableDisk: true,
  lostDisk: false,
  reachesData: true,
  sync: 'assumed',
  connection: 'Connected',
  volumes: {},
});

/** A replica on a server that is down. Its data is intact. */
export const stoppedReplica = (): ReplicaHealth => ({
  ...healthyReplica(),
  connected: false,
  sync: 'none',
  connection: 'Off',
});

export const isInSync = ({ sync }: ReplicaHealth): boolean => sync === 'confirmed' || sync === 'assumed';

/** Returns true for an event from the monitor of a replication, as opposed to a line of a log. */
export const isFromReplica = ({ source }: TimelineEvent): boolean => source === 'drbd';
