import type { EventKind } from '../../results/events/event-kinds.ts';
import type { MonitorEvent } from '../../stack.ts';
import { syslogLine } from '../syslog.ts';

/** Parses a line of syslog. Every line of keepalived becomes an event. */
export function parseKeepalivedLine(line: string): MonitorEvent<EventKind> | undefined {
  const parsed = syslogLine(line);
  if (parsed?.tag.startsWith('Keepalived') !== true) return undefined;
  const state = /\bEntering (MASTER|BACKUP|FAULT) STATE/.exec(parsed.text)?.[1];
  const kind = state === undefined ? 'log' : state === 'MASTER' ? 'became-master' : 'became-backup';
  return { source: 'cluster', kind, text: parsed.text.trim(), guestMs: parsed.guestMs };
}
