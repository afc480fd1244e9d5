import type { TimelineEvent, Details } from '../results/events/timeline.ts';
import { durationMs } from '../util/time/duration.ts';
import type { EventLabel, LogLabel } from '../results/events/event-labels.ts';

/**
 * Patterns for notable cluster and kernel log lines. The key of the first match is stored in the event's
 * `shows` field, and the named groups become fields too. Reports can also quote lines that match none of
 * these patterns. Pacemaker 3 capitalises its results.
 */
const logPatterns = {
  'monitor-failed':
    /Unexpected result \(.*\) was recorded for monitor of (?<resource>[^\s:]+)\S* on (?<server>\S+)/,
  'monitor-result':
    /Result of monitor operation for (?<resource>\S+) on (?<server>[^\s:]+): (?!ok|promoted$|master$|Cancelled)/i,
  'probe-failed':
    /Result of probe operation for (?<resource>\S+) on \S+: (?:not (?:installed|configured)|invalid|error)/i,
  'script-failed': /Return code \d+ from \S*\/(?<resource>[^/\s]+)/,
  'script-succeeded': /\/(?<resource>[^/\s(]+)\(\S+\): INFO: +Success$/,
  'resource-group': /(?:Acquiring|Releasing) resource group: \S+ (?<value>.*)/,
  barred: /(?<resource>[^\s:]+)(?::\d+)? cannot run on (?<server>\S+) due to reaching migration threshold/,
  'fatal-failure': /Preventing (?<resource>\S+) from restarting (?:anywhere|on (?<server>\S+)) because/,
  decided:
    /Actions: (?:Stop|Demote|Restart|Recover|Move|Start|Promote) +(?<resource>[\w.-]+)(?:[^)]* (?<server>\S+) \))?(?:.* due to required (?<value>[\w.-]+))?/,
  // Excludes Pacemaker's internal attributes, and an attribute's first value after a boot (unless it is red,
  // yellow or negative).
  'attribute-changed':
    /Setting (?!master-|fail-count|last-failure|shutdown|terminate|#(?!health))(?<resource>[^\s[]+)\[(?<server>[^\]]+)\].*: (?!\(unset\) -> (?!red|yellow|-))\S+ -> (?<value>\S+)/,
  unmanaged: /Unmanaged (?:instance|resource) (?<resource>[^\s:]+)/,
  'manager-begun': /^systemd: Started (?<resource>heartbeat|keepalived|pacemaker)\.service/,
  'joins-in-standby': /Forcing node \S+ to join in standby/,
  'transition-failed': /Transition failed: terminated/,
  'no-dc-found': /Input I_DC_TIMEOUT/,
  'failure-expired': /Clearing failure of (?<resource>[^\s:]+)\S* on (?<server>\S+) because it expired/,
  'to-be-fenced': /node (?<server>\S+) will be fenced/i,
  'fence-delayed': /Delaying '\w+' action targeting (?<server>\S+) using (?<resource>\S+)/,
  'fence-refused': /\bOperation '(?:reboot|off)' (?:\[\d+\] )?targeting (?!.*: OK\b)(?<server>\S+)/,
  'fencing-given-up': /Too many failures \(\d+\) to fence (?<server>[^\s,]+), giving up/,
  'heard-of-own-fencing': /We were allegedly just fenced/,
  'waits-for-all': /Waiting for all cluster members/,
  'check-failed': /VRRP_Script\((?<resource>[^)]+)\) (?:failed|timed_out)/,
  'fault-state': /Entering FAULT STATE/,
  'startup-delayed': /Delaying startup for (?<value>[\d.]+) seconds/,
  // keepalived or heartbeat discards a message of its peer.
  'message-rejected':
    /advertisement interval mismatch|\) wrong version|invalid passwd|Invalid auth type|authentication failed|failed authentication/,
  'promotion-refused':
    /State change failed: (?:Need access to UpToDate data|Refusing to be Primary|Multiple primaries)/,
  'fence-handler-broken': /fence-peer helper broken/,
  'request-timed-out': /Remote failed to finish a request|sock_sendmsg time expired, ko = [01]$/,
  'split-brain-solved': /Split-Brain detected, \d primaries, automatically solved\. Sync from peer/,
  'split-brain': /Split-Brain detected but unresolved/,
  // This line is part of the kernel's stack trace of a blocked thread.
  'handler-hung': /^drbd_khelper\+/,
  'handler-called': /helper command: \S+ (?<resource>\S+) \S+$/,
  'handler-ended': /helper command: \S+ (?<resource>\S+) \S+ exit code/,
  'constraint-placed': /placed constraint 'drbd-fence/,
  'constraint-removed': /Removed constraint 'drbd-fence/,
  'fs-stopped':
    /^(?:EXT4-fs|XFS) \((?<resource>[\w-]+)\): .*(?:Remounting filesystem read-only|Shutting down filesystem)/,
  'fs-errors':
    /^(?:EXT4-fs|XFS) (?:error )?\((?:device )?(?<resource>[\w-]+)\)(?:(?<=error \(.*)|.*(?:with errors|[Cc]orrupt))/,
} satisfies Record<LogLabel, RegExp>;

/**
 * Parses a cluster, kernel or DRBD log line into fields of its event.
 */
export function withDetails<E extends Pick<TimelineEvent, 'source' | 'kind' | 'text'>>(
  event: E,
): E & Details {
  const { source, kind, text } = event;
  if (source === 'drbd') {
    const [change = '', object = '', ...words] = text.split(' ');
    const fields = words
      .map((word) => word.split(':', 2) as [string, string])
      .filter(([name]) => /^(?:connection|volume|disk|peer-disk|replication|suspended)$/.test(name));
    return { ...event, drbd: { change, object, ...Object.fromEntries(fields) } };
  }
  if (source !== 'cluster' && source !== 'kernel') return event;
  const [label, pattern] = Object.entries(logPatterns).find(([, each]) => each.test(text)) ?? [];
  if (label === undefined && kind === 'log') return event;
  const action = (/Actions: (\w+)/.exec(text) ??
    /\b(start|stop|promote|demote)(?: operation|$)/.exec(text))?.[1]?.toLowerCase();
  // A duration such as 1m30s or 9000 ms: the timeout of an operation, or how long a peer has been silent.
  const duration = /\b(?:within|after|interval|received in) ((?:[\d.]+ ?(?:ms|[hms]))+)\b/.exec(text)?.[1];
  return {
    ...event,
    ...(pattern && {
      shows: label as EventLabel,
      ...Object.fromEntries(Object.entries(pattern.exec(text)?.groups ?? {}).filter(([, each]) => each)),
    }),
    ...(action !== undefined && { action }),
    ...(/timed[ _]out|timer expired|did not complete/i.test(text) && { timedOut: true }),
    ...(duration !== undefined && { ms: durationMs(duration) }),
  };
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
