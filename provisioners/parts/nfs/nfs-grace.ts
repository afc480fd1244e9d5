import type { PhaseMarker } from '../../../lab/stack.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import type { EventKind } from '../../../lab/results/events/event-kinds.ts';
import { graceRetrySeconds, type NfsTimes } from '../../../lab/software/nfs/timers.ts';
import { graceDownToLease } from '../../../lab/software/nfs/advice.ts';

/**
 * Returns the phases that an NFSv4 client goes through after a takeover: reconnect, grace and resume. The
 * grace period cannot delay a client that is not connected yet, so all the time until the server accepts the
 * connection counts as `reconnect`.
 * @param to the server that takes over
 * @param reconnecting the reconnect phase, as it would be without a grace period
 */
export function gracePhases(
  to: string,
  { graceSeconds }: NfsTimes,
  reconnecting: PhaseMarker,
): PhaseMarker[] {
  const isAccepted: PhaseMarker['matches'] = ({ kind, node, subject }, client) =>
    kind === ('connection-accepted' satisfies EventKind) &&
    node === to &&
    subject !== undefined &&
    subject === client;
  return [
    { ...reconnecting, matches: isAccepted },
    phase('grace', {
      on: to,
      setting: 'nfs.graceTime',
      governedBy: `the last client to reclaim its locks, or at most nfs.graceTime=${graceSeconds}`,
      shorten: [graceDownToLease],
    }),
    phase('resume', {
      governedBy: `the client's retry after the grace period, which comes within ${graceRetrySeconds} s`,
    }),
  ];
}
