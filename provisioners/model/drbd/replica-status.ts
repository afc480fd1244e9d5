import { describeDrbd, drbdProblems, parseProcDrbd } from '../../parts/cluster/drbd.ts';
import type { Volume } from '../cluster-model.ts';

/** Prints the state of all replicas of a server. */
export const statusCommand = 'cat /proc/drbd';

/** What a server reports about one of its replicas. */
export interface ReplicaStatus {
  isPrimary: boolean;
  /** Its role, and its whole state, for messages. */
  role: string;
  found: string;
  /** Empty if it is connected, and both sides are up to date. */
  problems: string[];
  /** It refuses its peer until an operator has resolved a split brain. */
  needsOperator: boolean;
  isCurrent: boolean;
  isPeerCurrent: boolean;
}

/** @param printed the output of `statusCommand` on `server` */
export function replicaStatusOf(
  printed: string,
  { minor }: Pick<Volume, 'minor'>,
  server = '',
  peer = '',
): ReplicaStatus {
  const state = parseProcDrbd(printed, minor);
  const { role = 'unconfigured', connection, disk = 'UpToDate', peerDisk = 'UpToDate' } = state ?? {};
  return {
    isPrimary: role === 'Primary',
    role: `DRBD ${role}`,
    found: describeDrbd(state),
    problems: drbdProblems(state, server, peer),
    needsOperator: connection === 'StandAlone',
    isCurrent: disk === 'UpToDate',
    isPeerCurrent: peerDisk === 'UpToDate',
  };
}

/** Waits until no requests are pending. With protocols A and B, writes may still be on their way to the standby. */
export const untilReplicated =
  "for _ in $(seq 100); do grep -A1 ' cs:Connected ' /proc/drbd | grep -q ' pe:[1-9]' || break; sleep 0.1; done";
