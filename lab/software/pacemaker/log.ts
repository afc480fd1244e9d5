import type { EventKind } from '../../results/events/event-kinds.ts';
import type { MonitorEvent } from '../../stack.ts';
import { eventIn, type Meanings, type Wording } from '../wording.ts';
import { syslogLine, type LogLine } from '../syslog.ts';
import { withoutSecrets } from '../../util/text/secrets.ts';
import { corosyncMeanings, corosyncWording } from '../corosync/log.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';

/** Returns the patterns of a result of these operations: since Pacemaker 1.1.15, and before. */
function results(kind: EventKind, operations: string, outcome = ''): Meanings {
  return [
    String.raw`\bResult of (?:${operations}) operation for (?<subject>\S+) on \S+: ${outcome}`,
    String.raw`\bOperation (?<subject>\S+)_(?:${operations})_0(?=.*\(node=):? ${outcome}`,
  ].map((source) => ({ pattern: new RegExp(source, 'i'), kind }));
}

/** Up to Pacemaker 2.0.3, a result begins with its number. */
const succeeded = String.raw`(?:0 \()?ok\b`;

/** Maps log lines to events, for what Corosync and Pacemaker 1.1 to 3 send to syslog by default. */
const meanings: Meanings = [
  ...corosyncMeanings,
  { pattern: /\bNode (?<subject>[^\s[]+)(?:\[\d+\] -)? state is now lost\b/, kind: 'peer-dead' },
  { pattern: /\bNode (?<subject>[^\s[]+)(?:\[\d+\] -)? state is now member\b/, kind: 'peer-active' },
  { pattern: /\bPeer (?<subject>\S+) was not terminated\b/, kind: 'fence-failed' },
  { pattern: /\bPeer (?<subject>\S+) was terminated\b/, kind: 'fence-confirmed' },
  { pattern: /\b(?:Quorum|Membership \d+: quorum) lost\b/, kind: 'quorum-lost' },
  { pattern: /\b(?:Quorum|Membership \d+: quorum) acquired\b/, kind: 'quorum-acquired' },
  {
    pattern: /\bRequesting local execution of (?:start|promote) operation for (?<subject>\S+) on /,
    kind: 'resource-starting',
  },
  {
    pattern: /\bRequesting local execution of (?:stop|demote) operation for (?<subject>\S+) on /,
    kind: 'resource-stopping',
  },
  ...results('resource-started', 'start|promote', succeeded),
  ...results('resource-stopped', 'stop|demote', succeeded),
  ...results('resource-failed', 'start|promote|stop|demote'),
  { pattern: /\bINFO: directory (?<subject>\/\S+) exported$/, kind: 'serving' },
];

/** Since Pacemaker 2.0, the name of each daemon begins with "pacemaker". */
const daemons = /^(?:pacemaker|(?:crmd|pengine|lrmd|stonith-ng|stonithd|attrd|cib)(?=:|$))/;

/** The programs whose lines `parsePacemakerLine` reads. A resource agent logs as `Filesystem(name)`. */
export const pacemakerPrograms = new RegExp(String.raw`${daemons.source}|^corosync$|^[\w.-]+\(`);

/**
 * Parses a line of the cluster's log: `<RFC 3339 stamp> <node> <tag>: <text>`. Routine lines give no event.
 */
export function parsePacemakerLine(line: string): MonitorEvent<EventKind> | undefined {
  const parsed = syslogLine(line);
  if (parsed === undefined) return undefined;
  const { guestMs, tag } = parsed;
  // Skip duplicates: every Pacemaker daemon logs a node's change of state, but only the controller acts on
  // it.
  const isBystander = /^(?:pacemaker-(?:attrd|based|fenced)|attrd|cib|stonith-ng|stonithd)$/.test(tag);
  if (isBystander && / state is now /.test(parsed.text)) return undefined;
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

/**
 * Parses the line in which the DC orders an operation on a server. Up to Pacemaker 2.0.4, nothing else shows
 * that an operation begins.
 */
export function initiationIn(text: string): { kind: EventKind; subject: string; server: string } | undefined {
  const [, subject, operation = '', server] =
    /\bInitiating (?!.*\bnotify )(?:action \d+: \w+|\w+ operation) (\S+?)(?::\d+)?_(start|promote|stop|demote)_0(?: locally)? on (\S+)/.exec(
      text,
    ) ?? [];
  if (subject === undefined || server === undefined) return undefined;
  return {
    kind: /start|promote/.test(operation) ? 'resource-starting' : 'resource-stopping',
    subject,
    server,
  };
}

/** The results of a monitor that are no failure. A degraded resource counts as running. */
const healthy = String.raw`(?:\d+ \()?(?:ok\b|(?:promoted|master)(?! \(failed)|Cancelled|OCF_DEGRADED|.*might fail soon)`;

/** Pacemaker 3 capitalises its results. In each list, the newest wording comes first. */
export const pacemakerWording = {
  labels: {
    'monitor-failed': [
      /Unexpected result \(.*\) was recorded for monitor of (?<resource>[^\s:]+)\S* on (?<server>\S+)/,
      /Processing failed (?:monitor of|op monitor for) (?<resource>[^\s:]+)\S* on (?<server>[^\s:]+)/,
    ],
    'monitor-result': [
      String.raw`Result of monitor operation for (?<resource>\S+) on (?<server>[^\s:]+): (?!${healthy})`,
      String.raw`Operation (?<resource>\S+)_monitor_[1-9]\d*: (?!${healthy}).*\(node=(?<server>[^\s,]+)`,
    ].map((source) => new RegExp(source, 'i')),
    'probe-failed': [
      /Result of probe operation for (?<resource>\S+) on \S+: (?:\d+ \()?(?:not (?:installed|configured)|invalid|(?:unknown )?error)/i,
      /Operation (?<resource>\S+)_monitor_0: (?:not (?:installed|configured)|invalid|unknown error)/,
    ],
    'operation-timed-out':
      /(?<resource>[\w.-]+)_(?:start|stop|promote|demote|monitor)_\d+(?:\[\d+\]|:\d+ -) timed out after \d+ms/,
    barred: [
      /(?<resource>[^\s:]+)(?::\d+)? cannot run on (?<server>\S+) due to reaching migration threshold/,
      /Forcing (?<resource>[^\s:]+)\S* away from (?<server>\S+) after \d+ failures/,
    ],
    'fatal-failure': [
      /Preventing (?<resource>\S+) from restarting (?:anywhere|on (?<server>\S+)) because/,
      /Preventing (?<resource>\S+) from re-starting (?:anywhere|on (?<server>[^\s:]+)):/,
    ],
    decided: [
      /Actions: (?:Stop|Demote|Restart|Recover|Move|Start|Promote) +(?<resource>[\w.-]+)(?::\d+)? (?:[^)]* (?<server>\S+) \))?(?:.* due to required (?<value>[\w.-]+))?/,
      /notice: +\* (?:Stop|Demote|Restart|Recover|Move|Start|Promote) +(?<resource>[\w.-]+)(?:[^)]* (?<server>\S+) \))?(?:.* due to required (?<value>[\w.-]+))?/,
      /notice: +(?:LogActions: +)?(?:Stop|Demote|Restart|Recover|Move|Start|Promote) +(?<resource>[\w.-]+)(?::\d+)?(?:\s|#011)+\((?:[^)]* )?(?<server>[^\s)]+)\)/,
    ],
    // Excludes Pacemaker's internal attributes, and an attribute's first value after a boot (unless it is red,
    // yellow or negative).
    'attribute-changed':
      /Setting (?!master-|fail-count|last-failure|shutdown|terminate|#(?!health))(?<resource>[^\s[]+)\[(?<server>[^\]]+)\].*: (?!\(unset\) -> (?!red|yellow|-))\S+ -> (?<value>\S+)/,
    unmanaged: /Unmanaged (?:instance|resource) (?<resource>[^\s:]+)/,
    'joins-in-standby': /Forcing node \S+ to join in standby/,
    'transition-failed': /Transition failed: terminated/,
    'no-dc-found': /Input I_DC_TIMEOUT/,
    'failure-expired': [
      /Clearing failure of (?<resource>[^\s:]+)\S* on (?<server>\S+) because it expired/,
      /Clearing expired failcount for (?<resource>[^\s:]+)\S* on (?<server>\S+)/,
    ],
    'to-be-fenced': /node (?<server>\S+) will be fenced/i,
    'fence-requested': [
      /Requesting fencing \(\w+\) (?:targeting|of) node (?<server>\S+)/,
      /Executing \w+ fencing operation \(\w+\) on (?<server>\S+)/,
    ],
    'fence-delayed': [
      /Delaying '\w+' action targeting (?<server>\S+) (?:using|on) (?<resource>\S+)/,
      /Delaying (?:reboot|off) on (?<resource>\S+) for \d/,
    ],
    'watchdog-awaited': /Waiting (?<value>\d\S*) for (?<server>\S+) to self-fence/,
    // The fencer reports the result of each device, and then that of the whole request.
    'fence-refused': [
      /\bOperation '(?:reboot|off)' (?:\[\d+\] )?targeting (?!.*(?:: OK\b| returned 0\b))(?<server>\S+)/,
      /\bOperation '(?:reboot|off)' .* for host '(?<server>[^']+)' with device '\S+' returned[^:]*: (?!0 )/,
      /\bOperation (?:reboot|off) of (?!.*: OK\b)(?<server>\S+) by /,
    ],
    'fencing-given-up': /Too many failures (?:\(\d+\) )?to fence (?<server>[^\s,]+)(?: \(\d+\))?, giving up/,
    'heard-of-own-fencing': /We were allegedly just fenced/,
    'incompatible-with-dc': /Local feature set \(\S+\) is incompatible with DC's/,
  },
  topics: {
    fencing: /fence|stonith/i,
    fencer: /^(?:pacemaker-fenced|stonith-ng|stonithd)/,
    scheduler: /scheduler|pengine/,
    probes: /Result of probe|Operation \S+_monitor_0:/,
  },
  // The text of an event lacks the name of the program, and begins with a severity.
  managerLine: new RegExp(`${daemons.source}|^(?:notice|warning|error)`),
  repeatsOthers: daemons,
  trouble: [/\boutput \[/],
  noise: [
    /Blind faith|empty value in mapping|INFO: Running (?:start|stop) for/,
    /\btransition \d|State transition|Input I_|is unrunnable|Setting \S+\[|Scheduling node|Actions:(?!.*blocked)/,
    /Result of \w+ operation (?:[^(]*$|.*(?:Timed Out|inactive|\(failed\)$))|Unexpected result \(|is implicit|is unclean$/,
    /unexpectedly down|Stonith\/shutdown of/,
    // The same in the words of older releases.
    /Result of \w+ operation for \S+ on \S+: \d+ \(|Operation \S+_\d+: .*\(node=|Processing failed |notice: +\* (?!.*blocked)/,
    /Action \d+ \(\S+\) on \S+ failed \(target|Executing \w+ fencing operation|Delaying \S+ (?:action targeting \S+ )?on /,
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
    /Result of \w+ operation for \S+ on \S+: (?!\d+ \()[^(]+\((.+)\)$|because of \w+ failure \([^:]+: (.+)\)$/.exec(
      text,
    ) ?? [];
  const reason = ofResult ?? ofDecision;
  return reason === undefined || ownRemark.test(reason) ? undefined : withoutSecrets(reason);
}

/** Returns the operation that a line is about, or what the scheduler has decided, e.g. `restart`. */
export function actionIn(text: string): string | undefined {
  const decision =
    /(?:Actions:|notice: +\*|notice:(?= +\w+ +[\w.:-]+(?:\s|#011)+\()) +(Stop|Demote|Restart|Recover|Move|Start|Promote)\b/.exec(
      text,
    );
  const operation =
    /\b(start|stop|promote|demote) operation/.exec(text) ??
    /\b(?:Operation|Initiating action \d+: \w+) \S+_(start|stop|promote|demote)_0\b/.exec(text);
  return (decision ?? operation)?.[1]?.toLowerCase();
}

/** Returns true if a line about a failed fencing names the device that was tried. */
export const namesFenceDevice = ({ text }: Pick<LogLine, 'text'>): boolean =>
  / using | with device /.test(text);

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
    const own =
      /(?:(?:Result|local execution) of \w+ operation for \S+ on |Operation .*\(node=)([^\s:,]+)/.exec(
        text,
      )?.[1];
    const peer = /\b(?:Node|Peer) ([^\s[]+)(?:\[\d+\] -)? (?:state is now|was (?:not )?terminated)/.exec(
      text,
    )?.[1];
    if (own !== undefined && node !== undefined) machines.set(own, node);
    if (peer !== undefined && subject !== undefined) machines.set(peer, subject);
  }
  return events.map((each) =>
    machines.has(each.server) ? { ...each, server: machines.get(each.server) } : each,
  );
}
