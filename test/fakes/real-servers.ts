import { describeTakeovers } from '../../lab/real-cluster/record/takeovers.ts';
import { journalReader } from '../../lab/real-cluster/servers/journal-events.ts';
import {
  detectionMsOf,
  parseServerFacts,
  withVrrpTimers,
  type ServerFacts,
} from '../../lab/real-cluster/servers/server-facts.ts';
import type { TimelineEvent } from '../../lab/results/events/timeline.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { withDetails } from '../../lab/software/event-details.ts';
import { notableLines } from '../../lab/software/run-logs.ts';
import { addressAsReplica, addressWatch } from '../../lab/stack/address-watch.ts';
import { exampleMeasurement } from '../fixtures/measurement.ts';
import { stalledRun } from './stalled-run.ts';
import { unknownManager } from '../../lab/software/unknown-manager.ts';

export const serviceAddress = '10.0.0.50';
/** lab begins to follow the servers at this time. */
const beganMs = Date.UTC(2031, 2, 3, 12);

/** Returns the servers s1 and s2, which have these facts. */
export function serversWith(...facts: string[]): ServerFacts[] {
  return [1, 2].map((n) => {
    const name = `s${n}`;
    const lines = ['user 0', 'journal readable', `name ${name}`, `node-id ${n}`, ...facts];
    return withVrrpTimers(parseServerFacts({ name, destination: name }, lines.join('\n')), [serviceAddress]);
  });
}

/** A line is `<program>: <message>`. */
export type Logged = readonly [seconds: number, node: string, line: string];

/** Returns the events and the further lines that a record has of these journals. */
export function readJournals(servers: readonly ServerFacts[], logged: readonly Logged[]) {
  const read = journalReader(servers, [serviceAddress]);
  const events = logged.flatMap(([seconds, node, line]): TimelineEvent[] => {
    const [, program = '', message = ''] = /^(\S+): (.*)$/.exec(line) ?? [];
    const atMs = 1000 * seconds;
    const entry = {
      cursor: '',
      boot: '',
      sinceBootMs: 0,
      receivedMs: 0,
      loggedMs: beganMs,
      program,
      message,
    };
    return servers
      .filter(({ name }) => name === node)
      .flatMap((server) => read(entry, server, beganMs))
      .map((event) => withDetails({ ...event, atMs, uncertaintyMs: 0 }));
  });
  const lines = logged.map(([seconds, node, line]) => ({
    atMs: 1000 * seconds,
    node,
    text: line.replace(/^kernel: /, ''),
    ...(line.startsWith('kernel: ') && { source: 'kernel' }),
  }));
  return { events, logs: notableLines({ events, durationMs: Infinity }, lines, () => 0) };
}

/** A server gets or loses the service address. Without DRBD, that also stands in for its role. */
export function address(seconds: number, node: string, has: boolean, hasDrbd = false): TimelineEvent[] {
  const line = `${has ? '' : 'Deleted '}2: eth0 inet ${serviceAddress}/24`;
  const standIns = hasDrbd ? [] : [addressAsReplica(node, serviceAddress)];
  return [addressWatch(node, [serviceAddress]), ...standIns]
    .flatMap((monitor) => monitor.parse(line) ?? [])
    .map((event) => ({ ...event, node, atMs: 1000 * seconds, uncertaintyMs: 0 }) as TimelineEvent);
}

/** A measurement whose client stalls from 10 to 50 s. */
export function measuredRun(
  servers: readonly ServerFacts[],
  logged: readonly Logged[],
  seen: readonly TimelineEvent[],
): RunRecord {
  const { events: fromJournals, logs } = readJournals(servers, logged);
  const events = [...fromJournals, ...seen].sort((a, b) => a.atMs - b.atMs);
  const { manager = unknownManager, timers: settings = {} } = servers[0] ?? {};
  const detectionMs = detectionMsOf(settings);
  const stalls = [{ startMs: 10_000, endMs: 50_000 }];
  const evidence = { manager, knowsDetection: detectionMs !== null, settings, events, stalls };
  const takeovers = describeTakeovers(['s1', 's2'], evidence);
  const base = stalledRun([]);
  const cluster = { ...base.cluster, manager: manager.name, detectionMs, takeovers };
  return {
    ...base,
    kind: 'real',
    twin: undefined,
    measurement: exampleMeasurement(),
    settings,
    cluster,
    events,
    logs,
  };
}
