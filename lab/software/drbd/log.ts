import type { Monitor, MonitorEvent } from '../../stack.ts';
import type { EventKind } from '../../results/events/event-kinds.ts';
import { stampOf, type LogLine } from '../syslog.ts';
import type { Wording, Meanings } from '../wording.ts';

/**
 * Monitors the state changes of DRBD on a node, with the node's own timestamps. The command first waits for
 * the DRBD module, which a node that has just booted may not have loaded yet.
 */
export function drbdEvents(node: string): Monitor {
  return {
    node,
    command:
      '{ until [ -e /proc/drbd ]; do sleep 1; done; exec stdbuf -oL drbdsetup events2 --timestamps all; } </dev/null & ' +
      'events=$!; cat >/dev/null; kill $events 2>/dev/null; exit 0',
    parse: parseDrbdEvent,
  };
}

/**
 * Parses a line of `drbdsetup events2 --timestamps`. The `exists` lines that describe the initial state
 * become plain `log` events, except for the role: it becomes `promoted` or `demoted`, so that the record
 * shows which server started as Primary.
 */
export function parseDrbdEvent(line: string): MonitorEvent<EventKind> | undefined {
  const stamped = stampOf(line);
  const text = stamped?.rest ?? line;
  const { change, object, fields } = partsOf(text);
  if (!['exists', 'change', 'destroy'].includes(change) || fields.size === 0) return undefined;
  const mayHaveKind = change === 'change' || (change === 'exists' && object === 'resource');
  const kind = mayHaveKind ? kindOf(object, fields) : undefined;
  return {
    source: 'drbd',
    kind: kind ?? 'log',
    subject: fields.get('name') ?? 'drbd',
    text,
    ...(stamped === undefined ? {} : { guestMs: stamped.guestMs }),
  };
}

/** Splits a line such as `change resource name:web role:Primary`. */
function partsOf(text: string): { change: string; object: string; fields: Map<string, string> } {
  const [change = '', object = '', ...words] = text.split(' ');
  const pairs = words
    .filter((word) => word.includes(':'))
    .map((word) => word.split(':', 2) as [string, string]);
  return { change, object, fields: new Map(pairs) };
}

const keptFields = ['connection', 'volume', 'disk', 'peer-disk', 'replication', 'suspended'];

/** Returns the field `drbd` of the event for a line of `drbdsetup events2`. */
export function drbdFieldsOf(text: string): Record<string, string> {
  const { change, object, fields } = partsOf(text);
  return { change, object, ...Object.fromEntries([...fields].filter(([name]) => keptFields.includes(name))) };
}

const lostConnections = new Set([
  'Timeout',
  'BrokenPipe',
  'NetworkFailure',
  'ProtocolError',
  'TearDown',
  'Unconnected',
  'Disconnecting',
  'StandAlone',
]);

function kindOf(object: string, fields: ReadonlyMap<string, string>): EventKind | undefined {
  const role = fields.get('role');
  const connection = fields.get('connection') ?? '';
  const replication = fields.get('replication');
  if (object === 'resource' && role === 'Primary') return 'promoted';
  if (object === 'resource' && role === 'Secondary') return 'demoted';
  if (object === 'connection' && connection === 'Connected') return 'replication-connected';
  if (object === 'connection' && lostConnections.has(connection)) return 'replication-lost';
  if (object === 'peer-device' && (replication === 'SyncSource' || replication === 'SyncTarget'))
    return 'resync-started';
  return undefined;
}

/** What DRBD writes to the kernel's log, and what its scripts and its agent write to syslog. */
export const drbdWording = {
  labels: {
    'promotion-refused':
      /Auto-promote failed: |State change failed: (?:Need access to UpToDate data|Refusing to be Primary|Multiple primaries|No quorum)/,
    'fence-handler-broken': /fence-peer helper broken/,
    'request-timed-out':
      /Remote failed to (?:finish a request|answer a P_BARRIER)|(?:sock_sendmsg|sending) time expired, ko = [01]$/,
    'split-brain-solved': /Split-Brain detected, \d primaries, automatically solved\. Sync from peer/,
    'split-brain': /Split-Brain detected but unresolved/,
    // This line is part of the kernel's stack trace of a blocked thread.
    'handler-hung': /^drbd_khelper\+/,
    'handler-called': /helper command: \S+ (?<resource>\S+) \S+$/,
    'handler-ended': /helper command: \S+ (?<resource>\S+) \S+ exit code/,
    'constraint-placed': /placed constraint 'drbd-fence/,
    'constraint-removed': /Removed constraint 'drbd-fence/,
    'writes-suspended': /^drbd (?<resource>[^\s:/]+).* susp-io\( no -> (?<value>\S+?) ?\)/,
  },
  topics: { 'drbd-fencing': /drbd|fence/i, 'incompatible-peer': /incompatible/ },
  trouble: [/susp-io\( no -> /],
  noise: [
    /is not a TTY|loop_device_mapping|: DRBD_CONF=/,
    /Called drbdadm|Exit code \d+$|Command (?:output|stderr): *$|helper command: /,
    /^(?:block )?drbd\S*(?: \S+){0,3}: (?!.*susp-io\( no -> )(?:\w+\( |sock_|short read|meta connection|error receiving)/,
  ],
  firstStart: /wfc-timeout/,
} satisfies Wording;

/** Returns the DRBD resource in a kernel message such as "drbd web: helper command: ...". */
export const volumeIn = ({ text }: Pick<LogLine, 'text'>): string | undefined =>
  /\bdrbd ([^\s:/]+)/.exec(text)?.[1];

/** Returns a kernel message of DRBD without the device with which it begins. */
export const withoutDevice = (text: string): string => text.replace(/^(?:block )?drbd[^:]*: /, '');

/**
 * Maps the kernel's messages about DRBD 8.4 and 9 to events. DRBD 9 adds the name of the peer to the resource
 * or device with which they begin. The connections of DRBD 8.4 are known from `drbdsetup events2`.
 */
export const drbdKernelMeanings: Meanings = [
  { pattern: /^(?:block|drbd \S+) (?<subject>drbd\d+)(?: \S+)?: Resync done\b/, kind: 'resync-finished' },
  {
    pattern: /^(?:block|drbd \S+) (?<subject>drbd\d+)(?: \S+)?: Online verify +done\b/,
    kind: 'verify-finished',
  },
  {
    pattern: /^drbd (?<subject>[^\s:]+)(?: \S+)?: PingAck did not arrive in time/,
    kind: 'replication-silent',
  },
  { pattern: /^drbd (?<subject>[^\s:/]+) [^\s:]+:.* conn\( Connected -> /, kind: 'replication-lost' },
  {
    pattern: /^drbd (?<subject>[^\s:/]+) [^\s:]+:.* conn\( \w+ -> Connected /,
    kind: 'replication-connected',
  },
  { pattern: /^drbd (?<subject>[^\s:/]+).* quorum\( yes -> no /, kind: 'replica-quorum-lost' },
  { pattern: /^drbd (?<subject>[^\s:/]+).* quorum\( no -> yes /, kind: 'replica-quorum-acquired' },
];

/** Returns the peer that DRBD 9 has lost or found, unless one of the two has disconnected on purpose. */
export function peerChangeIn(text: string): { kind: EventKind; subject: string } | undefined {
  const [, subject, state] =
    /^drbd [^\s:/]+ ([^\s:]+):.* conn\( (?:Connected -> (?:NetworkFailure|Timeout|BrokenPipe)|\w+ -> (Connected)) /.exec(
      text,
    ) ?? [];
  if (subject === undefined) return undefined;
  return { kind: state === undefined ? 'peer-dead' : 'peer-active', subject };
}

/**
 * Parses a line of `drbdsetup events2` of DRBD 9. lab's picture of a replica has a single peer, so only what
 * concerns the server itself is kept: its role, suspended writes, and its quorum.
 */
export function parseDrbd9Event(line: string): MonitorEvent<EventKind> | undefined {
  const event = parseDrbdEvent(line);
  if (event === undefined) return undefined;
  const { change, object, fields } = partsOf(event.text);
  if (object === 'resource') return fields.has('role') || fields.has('suspended') ? event : undefined;
  const quorum = object === 'device' ? fields.get('quorum') : undefined;
  if (quorum === 'no') return { ...event, source: 'kernel', kind: 'replica-quorum-lost' };
  if (quorum === undefined || change === 'exists') return undefined;
  return { ...event, source: 'kernel', kind: 'replica-quorum-acquired' };
}

/** Returns the id of the constraint that the fence-peer handler reports, in lower case. */
export const constraintIn = (text: string): string =>
  /'(drbd-fence[^']*)'/.exec(text)?.[1]?.toLowerCase() ?? '';
