import type { EventKind } from '../../results/events/event-kinds.ts';
import type { MonitorEvent } from '../../stack.ts';
import { eventIn, type Meanings } from '../wording.ts';
import { syslogLine } from '../syslog.ts';

/**
 * Maps log lines of heartbeat 3.0.6 and its resource scripts to events. The texts come from its binary and
 * ResourceManager.
 */
const meanings: Meanings = [
  { pattern: /\bnode (?<subject>\S+): is dead$/, kind: 'peer-dead' },
  { pattern: /\bLate heartbeat: Node (?<subject>\S+): interval/, kind: 'peer-late' },
  { pattern: /\bStatus update for node (?<subject>\S+): status active$/, kind: 'peer-active' },
  { pattern: /\bLink (?<subject>\S+) dead\.$/, kind: 'link-dead' },
  { pattern: /\bLink (?<subject>\S+) up\.$/, kind: 'link-up' },
  { pattern: /\bAcquiring resource group: (?<subject>\S+)/, kind: 'takeover-begun' },
  { pattern: /\bReleasing resource group: (?<subject>\S+)/, kind: 'release-begun' },
  { pattern: /\bRunning \S*\/(?<subject>[^/\s]+) .*\bstart$/, kind: 'resource-starting' },
  { pattern: /\bRunning \S*\/(?<subject>[^/\s]+) .*\bstop$/, kind: 'resource-stopping' },
  { pattern: /\b(?<subject>nfs-kernel-server|apache2|iscsi-target|vm|unit) serving$/, kind: 'serving' },
  { pattern: /\bGiving up resources due to failure of (?<subject>\S+)/, kind: 'takeover-failed' },
  { pattern: /\bmach_down takeover complete for node (?<subject>\S+)\.$/, kind: 'takeover-complete' },
  { pattern: /\b(?:local|foreign|all) HA resource acquisition completed/, kind: 'takeover-complete' },
  { pattern: /\b(?<subject>\S+) wants to go standby/, kind: 'standby-requested' },
  { pattern: /\bHeartbeat shutdown in progress\b/, kind: 'shutdown-begun' },
  { pattern: /\bPerforming heartbeat restart exec\b/, kind: 'manager-restarting' },
  { pattern: /\bConfiguration validated\. Starting heartbeat\b/, kind: 'manager-started' },
];

/** Parses a line of /var/log/ha-log: `<RFC 3339 stamp> <node> <tag>: <text>`. Routine lines give no event. */
export function parseHeartbeatLine(line: string): MonitorEvent<EventKind> | undefined {
  const parsed = syslogLine(line);
  if (parsed === undefined) return undefined;
  const { guestMs, tag } = parsed;
  const text = parsed.text.replace(/^\[\d+\]: /, '').trimEnd();
  const event = eventIn({ text, guestMs }, 'cluster', meanings);
  if (event !== undefined) return event;
  return /\b(?:WARN|ERROR|CRIT|EMERG)/i.test(text)
    ? { source: 'cluster', kind: 'log', text: `${tag}: ${text}`, guestMs }
    : undefined;
}
