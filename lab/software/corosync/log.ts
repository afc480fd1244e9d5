import type { EventKind } from '../../results/events/event-kinds.ts';
import type { MonitorEvent } from '../../stack.ts';
import { syslogLine } from '../syslog.ts';
import { eventIn, type Meanings, type Wording } from '../wording.ts';

/** Maps lines of Corosync 2 and 3 to events. They are in the same log as those of Pacemaker. */
export const corosyncMeanings: Meanings = [
  { pattern: /\[TOTEM *\] Token has not been received in \d+ ms/, kind: 'peer-late' },
  { pattern: /\[TOTEM *\] A processor failed, forming new configuration/, kind: 'token-lost' },
];

const quorumMeanings: Meanings = [
  { pattern: /This node is within the non-primary component/, kind: 'quorum-lost' },
  { pattern: /This node is within the primary component/, kind: 'quorum-acquired' },
];

/** A node that is in both lists has left first. */
const memberLists = [
  { pattern: /(?:was formed\. Members.* left|Sync left\[\d+\]):((?: \d+)+)/, kind: 'peer-dead' },
  { pattern: /was formed\. Members joined:((?: \d+)+)/, kind: 'peer-active' },
] as const;

/**
 * Parses a line of Corosync in a cluster without Pacemaker, which would otherwise report the members and the
 * quorum. The subject of an event is the id of a node.
 */
export function parseCorosyncLine(line: string): MonitorEvent<EventKind>[] {
  const parsed = syslogLine(line);
  if (parsed?.tag !== 'corosync') return [];
  const logged = { text: parsed.text.trim(), guestMs: parsed.guestMs };
  const event = eventIn(logged, 'cluster', [...corosyncMeanings, ...quorumMeanings]);
  if (event !== undefined) return [event];
  return memberLists.flatMap(({ pattern, kind }) => {
    const ids = pattern.exec(logged.text)?.[1]?.trim().split(' ') ?? [];
    return ids.map((subject) => ({ ...logged, source: 'cluster' as const, kind, subject }));
  });
}

export const corosyncWording = {
  labels: {
    'waits-for-all': /Waiting for all cluster members/,
    'not-scheduled': /Corosync main process was not scheduled (?:\(@\d+\) )?for (?<value>[\d.]+) ms/,
  },
  topics: { 'corosync-links': /\[(?:KNET|TOTEM) *\]/ },
  managerLine: /^corosync/,
  repeatsOthers: /^corosync/,
  trouble: [/main process was not scheduled|interface \S+ FAULTY/],
  noise: [/no active links|Watchdog not enabled|missing a recovery key|Failed to receive the leave/],
  firstStart: /waiting for quorum device|\[KNET/,
} satisfies Wording;
