import type { Monitor, MonitorEvent } from '../../stack.ts';
import { guestProgram, perlCommand } from '../../util/programs/guest-program.ts';
import type { EventKind } from '../../results/events/event-kinds.ts';
import { stampOf } from '../syslog.ts';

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
