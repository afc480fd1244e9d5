import type { Monitor, MonitorEvent } from '../../stack.ts';
import type { EventKind } from '../../results/events/event-kinds.ts';
import { stampOf } from '../syslog.ts';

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
  const [, action, object, rest] = /^(exists|change|destroy) ([a-z-]+) (.*)$/.exec(text) ?? [];
  if (action === undefined || object === undefined || rest === undefined || object === '-') return undefined;
  const mayHaveKind = action === 'change' || (action === 'exists' && object === 'resource');
  const fields = new Map(
    [...rest.matchAll(/([^ :]*):([^ ]*)/g)].map(([, name = '', value = '']) => [name, value]),
  );
  const kind = mayHaveKind ? kindOf(object, fields) : undefined;
  return {
    source: 'drbd',
    kind: kind ?? 'log',
    subject: fields.get('name') ?? 'drbd',
    text,
    ...(stamped === undefined ? {} : { guestMs: stamped.guestMs }),
  };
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
