import type { EventKind } from '../../results/events/event-kinds.ts';
import type { MonitorEvent } from '../../stack.ts';
import { syslogLine } from '../syslog.ts';
import type { Meanings } from '../wording.ts';

/** Parses a line of iscsid in /var/log/syslog (open-iscsi 2.1.8). */
export function parseInitiatorLine(line: string): MonitorEvent<EventKind> | undefined {
  const parsed = syslogLine(line);
  if (parsed?.tag !== 'iscsid') return undefined;
  const text = parsed.text.replace(/^iscsid: /, '').trimEnd();
  const [, subject] =
    /^(connection\d+:\d+) is operational after recovery \(\d+ attempts\)$/i.exec(text) ?? [];
  return subject === undefined
    ? { source: 'cluster', kind: 'log', text: `iscsid: ${text}`, guestMs: parsed.guestMs }
    : { source: 'cluster', kind: 'session-recovered', subject, text, guestMs: parsed.guestMs };
}

/** Maps the kernel's messages about the iSCSI initiator to events. */
export const iscsiKernelMeanings: Meanings = [
  { pattern: /^(?<subject>connection\d+:\d+): ping timeout of \d+ secs expired/, kind: 'session-silent' },
  { pattern: /^(?<subject>connection\d+:\d+): detected conn error/, kind: 'session-lost' },
  { pattern: /^(?<subject>session\d+): session recovery timed out/, kind: 'session-given-up' },
];
