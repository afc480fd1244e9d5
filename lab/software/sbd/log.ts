import type { EventKind } from '../../results/events/event-kinds.ts';
import type { MonitorEvent } from '../../stack.ts';
import { syslogLine } from '../syslog.ts';
import { eventIn, type Meanings, type Wording } from '../wording.ts';

/** This is the last line of sbd before it ends its server (do_exit in its source). */
const meanings: Meanings = [
  { pattern: /Rebooting system: off\b/, kind: 'halted-itself' },
  { pattern: /Rebooting system: /, kind: 'reset-itself' },
];

export function parseSbdLine(line: string): MonitorEvent<EventKind> | undefined {
  const parsed = syslogLine(line);
  if (parsed?.tag !== 'sbd') return undefined;
  return eventIn({ text: parsed.text.trim(), guestMs: parsed.guestMs }, 'cluster', meanings);
}

export const sbdWording = {
  trouble: [/Received command (?:reset|off|crashdump) from|requested a (?:reset|shutoff|crashdump)/],
  noise: [/^sbd: .*(?:Servant \S+ is healthy|Quorum lost: Ignore)/],
} satisfies Wording;
