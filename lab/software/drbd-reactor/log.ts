import type { EventKind } from '../../results/events/event-kinds.ts';
import type { MonitorEvent } from '../../stack.ts';
import { syslogLine } from '../syslog.ts';
import { eventIn, type Meanings, type Wording } from '../wording.ts';

const meanings: Meanings = [
  { pattern: /\bresource '(?<subject>[^']+)' lost quorum/, kind: 'replica-quorum-lost' },
  { pattern: /\bresource '(?<subject>[^']+)' gained quorum/, kind: 'replica-quorum-acquired' },
];

/**
 * Parses a line of the promoter of drbd-reactor. Every server that may promote tries to start the services,
 * so only DRBD shows which one takes over.
 */
export function parseReactorLine(line: string): MonitorEvent<EventKind> | undefined {
  const parsed = syslogLine(line);
  if (parsed?.tag !== 'drbd-reactor' || !parsed.text.includes('::promoter]')) return undefined;
  const { guestMs } = parsed;
  const text = `drbd-reactor: ${parsed.text.trim()}`;
  return eventIn({ text, guestMs }, 'cluster', meanings) ?? { source: 'cluster', kind: 'log', text, guestMs };
}

export const reactorWording = {
  labels: {
    'may-promote': /\bresource '(?<resource>[^']+)' may promote/,
    'services-starting': /\bsystemd_start: systemctl start (?<resource>\S+)/,
    'services-stopping': /\bstop_actions: stopping '(?<resource>[^']+)'/,
  },
  managerLine: /^drbd-reactor: /,
  trouble: [/lost local disk|got forced to Secondary/],
  noise: [/stop_actions \(could trigger/],
} satisfies Wording;
