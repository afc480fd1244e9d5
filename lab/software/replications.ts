import type { TimelineEvent } from '../results/events/timeline.ts';
import { healthyReplica } from '../results/state/replica-state.ts';
import { drbdFacts } from './drbd/facts.ts';
import type { ReplicaSign, ReplicationProgram } from './replication-program.ts';

const knownReplications: readonly ReplicationProgram[] = [drbdFacts];

/** Any replication that lab does not know, a shared disk, or no data at all. lab sees at most who is primary. */
const unknownReplication: ReplicationProgram = {
  title: 'the replica',
  primaryTitle: 'primary',
  hasReported: () => false,
  shows: () => false,
  healthAfter: healthyReplica,
  remedies: {},
};

/** Returns the replication that has reported any of these events. */
export function replicationIn(events: readonly TimelineEvent[]): ReplicationProgram {
  return (
    knownReplications.find((each) => events.some((event) => each.hasReported(event))) ?? unknownReplication
  );
}

export const replicaShows = (event: TimelineEvent, sign: ReplicaSign): boolean =>
  knownReplications.some((each) => each.shows(event, sign));

/** @param device a name such as `drbd0`, or its path */
export function isReplicatedDevice(device: string): boolean {
  const name = device.replace(/^\/dev\//, '');
  return knownReplications.some(
    ({ devicePrefix }) => devicePrefix !== undefined && name.startsWith(devicePrefix),
  );
}
