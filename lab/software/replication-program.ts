import type { Advice } from '../results/advice.ts';
import type { TimelineEvent } from '../results/events/timeline.ts';
import type { ReplicaHealth } from '../results/state/replica-state.ts';

/**
 * What an event may show beyond its kind. `initial-state`: it reports no change, but what lab has found when it
 * began to watch.
 */
export type ReplicaSign = 'initial-state' | 'failed-disk' | 'writes-resumed';

/** What is true of a program that replicates data. The state, rules and reports go by these facts. */
export interface ReplicationProgram {
  /** Its name in a sentence, as in "DRBD on nfs01 becomes primary". */
  title: string;
  /** What reports call the primary role. */
  primaryTitle: string;
  hasReported(event: TimelineEvent): boolean;
  shows(event: TimelineEvent, sign: ReplicaSign): boolean;
  /** Returns the health of a replica after an event about it. */
  healthAfter(before: ReplicaHealth, event: TimelineEvent): ReplicaHealth;
  /** The names of its block devices begin with this. */
  devicePrefix?: string;
  /** What to change if the own disk hangs, or if writes wait for a lost peer. */
  remedies: { hangingDisk?: Advice; lostPeer?: Advice };
}
