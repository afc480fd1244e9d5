import type { EventKind } from '../../results/events/event-kinds.ts';
import type { MonitorEvent } from '../../stack.ts';
import { eventIn, type Meanings, type Wording } from '../wording.ts';
import { syslogLine, type LogLine } from '../syslog.ts';
import { withoutSecrets } from '../../util/text/secrets.ts';
import { corosyncMeanings, corosyncWording } from '../corosync/log.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';

/**
 * Maps log lines to events, for what Corosync 3.1 and Pacemaker 2.1 and 3.0 send to syslog at their default
 * log levels.
 */
const meanings: Meanings = [
  ...corosyncMeanings,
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

/** The programs whose lines `parsePacemakerLine` reads. A resource agent logs as `Filesystem(name)`. */
export const pacemakerPrograms = /^(?:pacemaker|corosync$|crmd$|pengine$|lrmd$|stonith-ng$)|^[\w.-]+\(/;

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

/** Pacemaker 3 capitalises its results. */
export const pacemakerWording = {
  labels: {
    'monitor-failed':
      /Unexpected result \(.*\) was recorded for monitor of (?<resource>[^\s:]+)\S* on (?<server>\S+)/,
    'monitor-result':
      /Result of monitor operation for (?<resource>\S+) on (?<server>[^\s:]+): (?!ok|promoted$|master$|Cancelled)/i,
    'probe-failed':
      /Result of probe operation for (?<resource>\S+) on \S+: (?:not (?:installed|configured)|invalid|error)/i,
    barred: /(?<resource>[^\s:]+)(?::\d+)? cannot run on (?<server>\S+) due to reaching migration threshold/,
    'fatal-failure': /Preventing (?<resource>\S+) from restarting (?:anywhere|on (?<server>\S+)) because/,
    decided:
      /Actions: (?:Stop|Demote|Restart|Recover|Move|Start|Promote) +(?<resource>[\w.-]+)(?:[^)]* (?<server>\S+) \))?(?:.* due to required (?<value>[\w.-]+))?/,
    // Excludes Pacemaker's internal attributes, and an attribute's first value after a boot (unless it is red,
    // yellow or negative).
    'attribute-changed':
      /Setting (?!master-|fail-count|last-failure|shutdown|terminate|#(?!health))(?<resource>[^\s[]+)\[(?<server>[^\]]+)\].*: (?!\(unset\) -> (?!red|yellow|-))\S+ -> (?<value>\S+)/,
    unmanaged: /Unmanaged (?:instance|resource) (?<resource>[^\s:]+)/,
    'joins-in-standby': /Forcing node \S+ to join in standby/,
    'transition-failed': /Transition failed: terminated/,
    'no-dc-found': /Input I_DC_TIMEOUT/,
    'failure-expired': /Clearing failure of (?<resource>[^\s:]+)\S* on (?<server>\S+) because it expired/,
    'to-be-fenced': /node (?<server>\S+) will be fenced/i,
    'fence-delayed': /Delaying '\w+' action targeting (?<server>\S+) using (?<resource>\S+)/,
    'fence-refused': /\bOperation '(?:reboot|off)' (?:\[\d+\] )?targeting (?!.*: OK\b)(?<server>\S+)/,
    'fencing-given-up': /Too many failures \(\d+\) to fence (?<server>[^\s,]+), giving up/,
    'heard-of-own-fencing': /We were allegedly just fenced/,
  },
  topics: {
    fencing: /fence|stonith/i,
    fencer: /^pacemaker-fenced/,
    scheduler: /scheduler|pengine/,
    probes: /Result of probe/,
  },
  // The text of an event lacks the name of the program, and begins with a severity.
  managerLine: /^(?:pacemaker|notice|warning|error)/,
  trouble: [/\boutput \[/],
  noise: [
    /Blind faith|empty value in mapping|INFO: Running (?:start|stop) for/,
    /\btransition \d|State transition|Input I_|is unrunnable|Setting \S+\[|Scheduling node|Actions:(?!.*blocked)/,
    /Result of \w+ operation (?:[^(]*$|.*(?:Timed Out|inactive|\(failed\)$))|Unexpected result \(|is implicit|is unclean$/,
    /unexpectedly down|Stonith\/shutdown of/,
  ],
  firstStart: /^pacemaker-based|stonith-enabled|STONITH resources|need STONITH|crm_verify -L/,
} satisfies Wording;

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

/** Returns what the scheduler has decided to do with a resource, e.g. `restart`. */
export const decisionIn = (text: string): string | undefined =>
  /Actions: (\w+)/.exec(text)?.[1]?.toLowerCase();

/** Returns true if a line about a failed fencing names the device that was tried. */
export const namesFenceDevice = ({ text }: Pick<LogLine, 'text'>): boolean => text.includes(' using ');

/** Returns true for Pacemaker's lines about the result of an operation, and for what a probe has printed. */
export const isAboutOperation = (text: string): boolean => /_monitor_0@|Result of \w+ operation/.test(text);

export const isResultFor = (resource: string, text: string): boolean =>
  text.includes('Result of') && text.includes(` for ${resource} on `);

/** Returns true if a line passes on what the agent of a resource has printed. */
export const isOutputOf = (resource: string, text: string): boolean =>
  text.startsWith(`${resource}_`) && text.includes(' output [');

/** Returns the resource whose start or probe begins with this line. */
export const resourceBegunIn = (operation: 'start' | 'probe', text: string): string | undefined =>
  new RegExp(`execution of ${operation} operation for (\\S+) `).exec(text)?.[1];

/** Returns the resource whose probe has printed this line. */
export const probedResourceIn = (text: string): string | undefined => /(\S+)_monitor_0@/.exec(text)?.[1];

export const isNormalProbeResult = (text: string): boolean =>
  /Result of probe .*: (?:not running|ok)/i.test(text);

export const reportsQuorum = (text: string): boolean => text.includes('Quorum acquired');

export const reportsNoQuorum = (text: string): boolean =>
  text.includes('No quorum') || corosyncWording.labels['waits-for-all'].test(text);

/** Returns a message without the marks and the padding that make it hard to read in a report. */
export function withoutPacemakerMarks(message: string): string {
  // Pacemaker logs "(   nfs01   )". Remove the padding, or the whole column before "due to required", to save
  // width.
  return message
    .replace(/\\n(?:ocf-exit-reason:)?/g, '; ')
    .replace(
      /\( +(.*?) +\)( +due to required)?/,
      (_, server: string, reason?: string) => reason ?? `(${server})`,
    );
}

/**
 * Replaces Pacemaker's names for servers, e.g. `nfs1-hb.example.org`, with the names of their machines, where
 * the log shows both.
 */
export function withMachineNames(events: readonly TimelineEvent[]): TimelineEvent[] {
  const machines = new Map<string | undefined, string>();
  for (const { text, node, subject } of events) {
    const own = /(?:Result|local execution) of \w+ operation for \S+ on ([^\s:]+)/.exec(text)?.[1];
    const peer = /\b(?:Node|Peer) (\S+) (?:state is now|was (?:not )?terminated)/.exec(text)?.[1];
    if (own !== undefined && node !== undefined) machines.set(own, node);
    if (peer !== undefined && subject !== undefined) machines.set(peer, subject);
  }
  return events.map((each) =>
    machines.has(each.server) ? { ...each, server: machines.get(each.server) } : each,
  );
}

export const isPacemakerOrCorosync = (program: string): boolean => /^(?:pacemaker|corosync)/.test(program);
