import type { Monitor, MonitorEvent } from '../../stack.ts';
import { guestProgram, perlCommand } from '../../util/programs/guest-program.ts';
import type { EventKind } from '../../results/events/event-kinds.ts';
import { stampOf } from '../syslog.ts';
import type { Meanings, Wording } from '../wording.ts';

/** How often the state of the grace period is read. */
export const everySeconds = 0.1;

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

/** Maps the kernel's messages about the NFS server and client to events. */
export const nfsKernelMeanings: Meanings = [
  { pattern: /^NFSD: .*(?:starting|Starting) \d+-second grace period/, kind: 'grace-begun' },
  { pattern: /^NFSD: .*(?:ending|skipping) NFSv4 (?:recovery|grace) period/, kind: 'grace-ended' },
  { pattern: /^lockd: failed to reclaim lock for pid \d+/, kind: 'lock-not-reclaimed' },
  { pattern: /^NFS: \w+: Lock reclaim failed!/, kind: 'lock-not-reclaimed' },
  { pattern: /^nfs: server (?<subject>\S+) not responding/, kind: 'server-silent' },
  { pattern: /^nfs: server (?<subject>\S+) OK/, kind: 'server-answers' },
];

export const nfsWording = {
  noise: [
    /Failed to read \/var\/lib\/nfs\/state: Success|cld_pipe_read_msg|cldcb: /,
    /shutdown host module|nfs-idmapd is not running/,
  ],
  firstStart: /^nfsdcld|^lockd|mountd is not running|rmtab backup|Failed to register \(mountd/,
} satisfies Wording;
