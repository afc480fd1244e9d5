import type { EventKind } from '../../results/events/event-kinds.ts';
import type { MonitorEvent } from '../../stack.ts';
import { eventIn, type Meanings } from '../wording.ts';
import { syslogLine } from '../syslog.ts';

/** Maps kernel messages to events. The patterns match Linux 6.1 and 6.12, with DRBD 8.4. */
const meanings: Meanings = [
  { pattern: /^EXT4-fs \((?<subject>\w+)\): mounted filesystem\b/, kind: 'mounted' },
  { pattern: /^EXT4-fs \((?<subject>\w+)\): unmounting filesystem\b/, kind: 'unmounted' },
  { pattern: /^XFS \((?<subject>\w+)\): Ending (?:clean mount|recovery)\b/, kind: 'mounted' },
  { pattern: /^XFS \((?<subject>\w+)\): Unmounting Filesystem\b/, kind: 'unmounted' },
  { pattern: /^(?:block|drbd \S+) (?<subject>drbd\d+): Resync done\b/, kind: 'resync-finished' },
  { pattern: /^(?:block|drbd \S+) (?<subject>drbd\d+): Online verify +done\b/, kind: 'verify-finished' },
  { pattern: /^drbd (?<subject>[^\s:]+): PingAck did not arrive in time/, kind: 'replication-silent' },
  { pattern: /^NFSD: .*(?:starting|Starting) \d+-second grace period/, kind: 'grace-begun' },
  { pattern: /^NFSD: .*(?:ending|skipping) NFSv4 (?:recovery|grace) period/, kind: 'grace-ended' },
  { pattern: /^lockd: failed to reclaim lock for pid \d+/, kind: 'lock-not-reclaimed' },
  { pattern: /^NFS: \w+: Lock reclaim failed!/, kind: 'lock-not-reclaimed' },
  { pattern: /^nfs: server (?<subject>\S+) not responding/, kind: 'server-silent' },
  { pattern: /^nfs: server (?<subject>\S+) OK/, kind: 'server-answers' },
  { pattern: /^(?<subject>connection\d+:\d+): ping timeout of \d+ secs expired/, kind: 'session-silent' },
  { pattern: /^(?<subject>connection\d+:\d+): detected conn error/, kind: 'session-lost' },
  { pattern: /^(?<subject>session\d+): session recovery timed out/, kind: 'session-given-up' },
  { pattern: /^\w+: \(slave (?<subject>\w+)\): link status definitely down/, kind: 'slave-down' },
  { pattern: /^\w+: \(slave (?<subject>\w+)\): link status definitely up/, kind: 'slave-up' },
  {
    pattern: /\b(?:error|BUG|Oops|panic|blocked for more than|^drbd_khelper|I\/O error|split-brain)\b/i,
    kind: 'log',
  },
];

/** Parses a line of /var/log/kern.log. */
export function parseKernelLine(line: string): MonitorEvent<EventKind> | undefined {
  const parsed = syslogLine(line);
  if (parsed?.tag !== 'kernel') return undefined;
  const text = parsed.text.replace(/^\[ *\d+\.\d+\] +/, '').trimEnd();
  if (isKernelCrash(text)) return { source: 'kernel', kind: 'kernel-crashed', text, guestMs: parsed.guestMs };
  return eventIn({ text, guestMs: parsed.guestMs }, 'kernel', meanings);
}

/**
 * Returns true for the line with which Linux reports an oops or a panic. A crash triggered through sysrq does
 * not count.
 */
export function isKernelCrash(line: string): boolean {
  return /^(?:BUG: |Oops: |kernel BUG at |general protection fault|Kernel panic - (?!not syncing: sysrq ))/.test(
    line,
  );
}
