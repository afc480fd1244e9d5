import type { EventKind } from '../../results/events/event-kinds.ts';
import type { MonitorEvent } from '../../stack.ts';
import { eventIn, type Meanings } from '../wording.ts';
import { syslogLine, type LogLine } from '../syslog.ts';
import { withoutSecrets } from '../../util/text/secrets.ts';

/**
 * Maps log lines to events, for what Corosync 3.1 and Pacemaker 2.1 and 3.0 send to syslog at their default
 * log levels.
 */
const meanings: Meanings = [
  { pattern: /\[TOTEM *\] Token has not been received in \d+ ms/, kind: 'peer-late' },
  { pattern: /\[TOTEM *\] A processor failed, forming new configuration/, kind: 'token-lost' },
  { pattern: /\bNode (?<subject>\S+) state is now lost\b/, kind: 'peer-dead' },
  { pattern: /\bNode (?<subject>\S+) state is now member\b/, kind: 'peer-active' },
  { pattern: /\bPeer (?<subject>\S+) was not terminated\b/, kind: 'fence-failed' },
  { pattern: /\bPeer (?<subject>\S+) was terminated\b/, kind: 'fence-confirmed' },
  { pattern: /\bQuorum lost\b/, kind: 'quorum-lost' },
  { pattern: /\bQuorum acquired\b/, kind: 'quorum-acquired' },
  {
    pattern: /\bRequesting local execution of (?:start|promote) operation for (?<subject>\S+) on /,
    kind: 'resource-starting',
  },
  {
    pattern: /\bRequesting local execution of (?:stop|demote) operation for (?<subject>\S+) on /,
    kind: 'resource-stopping',
  },
  {
    pattern: /\bResult of (?:start|promote) operation for (?<subject>\S+) on \S+: ok\b/i,
    kind: 'resource-started',
  },
  {
    pattern: /\bResult of (?:stop|demote) operation for (?<subject>\S+) on \S+: ok\b/i,
    kind: 'resource-stopped',
  },
  {
    pattern: /\bResult of (?:start|promote|stop|demote) operation for (?<subject>\S+) on \S+: /,
    kind: 'resource-failed',
  },
  { pattern: /\bINFO: directory (?<subject>\/\S+) exported$/, kind: 'serving' },
];

/**
 * Parses a line of the cluster's log: `<RFC 3339 stamp> <node> <tag>: <text>`. Routine lines give no event.
 */
export function parsePacemakerLine(line: string): MonitorEvent<EventKind> | undefined {
  const parsed = syslogLine(line);
  if (parsed === undefined) return undefined;
  const { guestMs, tag } = parsed;
  // Skip duplicates: every Pacemaker daemon logs a node's change of state, but only the controller acts on
  // it.
  if (/^pacemaker-(?:attrd|based|fenced)$/.test(tag) && / state is now /.test(parsed.text)) return undefined;
  const text = parsed.text.trim();
  const event = eventIn({ text, guestMs }, 'cluster', meanings);
  // Remove the instance number of a clone, e.g. the ":0" of "drbd:0".
  if (event?.subject !== undefined) event.subject = event.subject.replace(/:\d+$/, '');
  if (event !== undefined) return event;
  return /\b(?:warning|error|crit)\b|\bERROR\b/.test(text) ||
    /State transition .* -> S_(?:IDLE|ELECTION)/.test(text)
    ? { source: 'cluster', kind: 'log', text: `${tag}: ${text}`, guestMs }
    : undefined;
}

/** Pacemaker adds these remarks to a result itself, where it otherwise puts the agent's exit reason. */
const ownRemark =
  /^(?:Resource agent did not complete|inactive$|failed$|Process interrupted|Investigate reason for timeout)/;

/**
 * Returns the exit reason of a resource agent, from a line in which Pacemaker reports the result of an
 * operation.
 */
export function exitReasonOf({ text }: Pick<LogLine, 'text'>): string | undefined {
  const [, ofResult, ofDecision] =
    /Result of \w+ operation for \S+ on \S+: [^(]+\((.+)\)$|because of \w+ failure \([^:]+: (.+)\)$/.exec(
      text,
    ) ?? [];
  const reason = ofResult ?? ofDecision;
  return reason === undefined || ownRemark.test(reason) ? undefined : withoutSecrets(reason);
}
