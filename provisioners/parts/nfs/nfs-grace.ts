import type { Monitor, MonitorEvent, PhaseMarker } from '../../../lab/stack.ts';
import { guestProgram, perlCommand } from '../../../lab/util/programs/guest-program.ts';
import { stampOf } from '../../../lab/results/events/log-lines.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import type { EventKind } from '../../../lab/results/events/event-kinds.ts';
import { graceRetrySeconds, type NfsTimes } from './nfs-client.ts';

const everySeconds = 0.1;

/**
 * Watches the grace period of NFSv4 on a server. The kernel logs its start, but logs its end only if the
 * period ends early (fs/nfsd/nfs4state.c). When the period expires, the only sign is that
 * /proc/fs/nfsd/v4_end_grace changes to Y. The program prints a line for each change of state and exits when
 * its standard input closes.
 */
export function graceWatch(node: string): Monitor {
  const program = guestProgram(new URL('nfs-grace.pl', import.meta.url), { everySeconds });
  return { node, command: `exec ${perlCommand(program)}`, parse: parseGraceLine };
}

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
      shorten: [
        {
          change:
            'a smaller nfs.graceTime, down to nfs.leaseTime; this helps only if the grace period did not end early',
          risk: 'a client that returns later cannot reclaim its locks and open files',
          source: 'RFC 8881, 8.4.2',
        },
      ],
    }),
    phase('resume', {
      governedBy: `the client's retry after the grace period, which comes within ${graceRetrySeconds} s`,
    }),
  ];
}

/**
 * Do not reword the events' texts: they are part of a run's digest, so older runs would no longer replay as
 * identical.
 */
export function parseGraceLine(line: string): MonitorEvent<EventKind> | undefined {
  const stamped = stampOf(line);
  const state = /^grace (over|runs)$/.exec(stamped?.rest ?? '')?.[1];
  if (stamped === undefined || state === undefined) return undefined;
  return {
    source: 'kernel',
    kind: state === 'over' ? 'grace-ended' : 'grace-begun',
    text:
      state === 'over'
        ? `v4_end_grace of nfsd says Y, looked at every ${1000 * everySeconds} ms`
        : 'v4_end_grace of nfsd says N',
    guestMs: stamped.guestMs,
  };
}
