import type { EventKind } from '../../results/events/event-kinds.ts';
import type { MonitorEvent } from '../../stack.ts';
import { syslogLine } from '../syslog.ts';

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
