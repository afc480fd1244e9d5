import type { EventKind } from '../../results/events/event-kinds.ts';
import type { MonitorEvent } from '../../stack.ts';
import { eventIn, type Meanings, type Wording } from '../wording.ts';
import { syslogLine, type LogLine } from '../syslog.ts';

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
  { pattern: /\bHost (?<subject>\S+) not reset!/, kind: 'fence-failed' },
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

/** The programs whose lines `parseHeartbeatLine` reads. A resource script logs as `Filesystem(name)`. */
export const heartbeatPrograms = /^(?:heartbeat|ipfail|ResourceManager|mach_down|harc|hb_)|^[\w/.-]+\(/;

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

export const heartbeatWording = {
  labels: {
    'script-failed': /Return code \d+ from \S*\/(?<resource>[^/\s]+)/,
    'script-succeeded': /\/(?<resource>[^/\s(]+)\(\S+\): INFO: +Success$/,
    'resource-group': /(?:Acquiring|Releasing) resource group: \S+ (?<value>.*)/,
    'message-rejected': /authentication failed|failed authentication/,
  },
  topics: {
    heartbeat: /^heartbeat/,
    'heartbeat-links':
      /\bLink \S+ dead|^heartbeat:.*(?:\bdead|late heartbeat|packet|STONITH|shared disks|rexmit|partition|shut|giv(?:e|ing) up)/i,
  },
  managerLine: /^(?:heartbeat|ResourceManager)/,
  noise: [
    /No pkts missing|: 1 lost packet|Logging daemon is disabled|Core dumps could be lost|Consider setting/,
    /No STONITH device|disks are not protected|\bMSG[[:]|Generic error$/,
    // Every clean stop ends the helper processes with SIGTERM.
    /\binfo: killing HB[A-Z]+ process \d+ with signal 15$/,
  ],
  firstStart: /^logd|Consider setting|No Previous generation/,
} satisfies Wording;

/** Returns the script that ResourceManager runs with this line. */
export const scriptBegunIn = (text: string): string | undefined => /Running \S*\/(\S+) /.exec(text)?.[1];

/** Returns the scripts in the `value` of a `resource-group`, without their arguments and without addresses. */
export const scriptsIn = (group: string): string[] => group.match(/(?<!\S)[a-z][\w.-]*/gi) ?? [];

export const withoutArguments = (group: string): string => group.replace(/::\S*/g, '');

/** heartbeat appends the whole message that it rejects. */
export const withoutRejectedMessage = (text: string): string => text.replace(/, s=.*/s, '');

export const refusesToStart = (output: string): boolean => /heartbeat not started/i.test(output);

/** Prints the lines that `finalFailureIn` needs. */
export const attemptsCommand =
  "grep -E 'Acquiring resource group|Giving up resources|wants to go standby' /var/log/syslog";

/**
 * Returns the line with which heartbeat has given up its resources for good. 30 s after a failed start,
 * ResourceManager makes the node go standby. After `standby [foreign]`, the usual case, the node never retries
 * its own resources, so the failure is final. After `standby [all]`, the peer may hand the resources back, so
 * only a second failure counts, at least 30 s after the first.
 */
export function finalFailureIn(lines: readonly LogLine[]): LogLine | undefined {
  const isFailure = ({ text }: LogLine): boolean => text.includes('Giving up');
  const isFinal = lines.at(-1)?.text.endsWith('standby [foreign]') === true;
  const last = lines.at(isFinal ? -2 : -1);
  if (last === undefined || !isFailure(last)) return undefined;
  const firstMs = lines.find(isFailure)?.atMs ?? 0;
  return isFinal || last.atMs - firstMs >= 30_000 ? last : undefined;
}
