import { drbdTimerOf, silenceMsOf } from '../../software/drbd/timers.ts';
import { masterDownMsOf } from '../../software/keepalived/timers.ts';
import { HostError } from '../../util/errors.ts';
import { guestProgram } from '../../util/programs/guest-program.ts';
import type { Server } from '../targets.ts';
import {
  instancesOfService,
  parseKeepalivedConfig,
  vrrpTimersOf,
  type VrrpInstance,
} from './keepalived-config.ts';
import type { ServerMachine } from './server-machine.ts';
import type { ManagerProgram } from '../../software/manager-program.ts';
import { knownManagers } from '../../software/managers.ts';
import { unknownManager } from '../../software/unknown-manager.ts';

export interface ServerFacts extends Server {
  isRoot: boolean;
  /** The names by which logs may refer to the server. */
  namesInLogs: string[];
  manager: ManagerProgram;
  /** The timers that it runs with, under the names and in the units of a lab's settings. */
  timers: Record<string, number>;
  versions: Record<string, string>;
  /** How far its local time is ahead of UTC. */
  zoneMs: number | undefined;
  /** Its id in a cluster that has Corosync, but not Pacemaker. */
  nodeId: string | undefined;
  vrrpInstances: readonly VrrpInstance[];
}

/** @throws HostError if the server cannot be reached, or its journal cannot be read */
export async function readServerFacts(
  server: Server,
  machine: ServerMachine,
  signal: AbortSignal,
): Promise<ServerFacts> {
  const { stdout } = await machine.exec(guestProgram(new URL('facts.sh', import.meta.url)), { signal });
  return parseServerFacts(server, stdout);
}

export function parseServerFacts(server: Server, output: string): ServerFacts {
  const lines = output.split('\n');
  const valuesOf = (fact: string): string[] =>
    lines.filter((line) => line.startsWith(`${fact} `)).map((line) => line.slice(fact.length + 1));
  const [journal] = valuesOf('journal');
  if (journal === 'absent')
    throw new HostError(
      `${server.destination} has no journalctl, so lab cannot follow its log`,
      'leave out --server; the clients are measured all the same',
    );
  if (journal !== 'readable')
    throw new HostError(`cannot read the journal of ${server.destination}`, 'log in as root, or add --sudo');
  const timers = Object.entries({
    token: valuesOf('token'),
    consensus: valuesOf('consensus'),
    deadtime: valuesOf('deadtime'),
    keepalive: valuesOf('keepalive'),
    'sbd.msgwait': valuesOf('sbd.msgwait'),
    'drbd.ping-int': valuesOf('drbd.ping-int'),
    'drbd.ping-timeout': valuesOf('drbd.ping-timeout'),
    'nfs.graceTime': valuesOf('grace'),
  }).flatMap(([name, texts]) => {
    const [value = NaN, ...others] = new Set(texts.map(timerValue));
    return value > 0 && others.length === 0 ? [[name, value] as const] : [];
  });
  const versions = valuesOf('version').map((line) => {
    const [program = '', ...words] = line.split(' ');
    return [program, words.join(' ')] as const;
  });
  const names = valuesOf('name').map((name) => name.toLowerCase());
  const [configId = valuesOf('name')[0]?.split('.')[0] ?? ''] = valuesOf('config-id');
  const { instances, scriptTimers } = parseKeepalivedConfig(valuesOf('keepalived.conf').join('\n'), configId);
  return {
    ...server,
    isRoot: valuesOf('user')[0] === '0',
    namesInLogs: [...new Set([...names, ...names.map((name) => name.split('.')[0] ?? name)])],
    manager: knownManagers.find(({ name }) => valuesOf('manager').includes(name)) ?? unknownManager,
    timers: Object.fromEntries([...timers, ...Object.entries(scriptTimers).filter(([, value]) => value > 0)]),
    versions: Object.fromEntries(versions),
    zoneMs: zoneMsOf(valuesOf('zone')[0] ?? ''),
    nodeId: valuesOf('node-id')[0],
    vrrpInstances: instances,
  };
}

/** Converts a time zone such as `+0530`. */
function zoneMsOf(zone: string): number | undefined {
  const zoneMs = -Date.parse(`1970-01-01T00:00:00${zone}`);
  return /^[+-]\d{4}$/.test(zone) && !Number.isNaN(zoneMs) ? zoneMs : undefined;
}

/** Adds the timers of the VRRP instances that carry the service. */
export function withVrrpTimers(facts: ServerFacts, addresses: readonly string[]): ServerFacts {
  const timers = vrrpTimersOf(instancesOfService(facts.vrrpInstances, addresses));
  return { ...facts, timers: { ...facts.timers, ...timers } };
}

/** ha.cf gives times in seconds, or with the suffix `ms`. */
const timerValue = (text: string): number =>
  text.endsWith('ms') ? Number(text.slice(0, -2)) / 1000 : Number(text);

/** Returns the manager of the cluster. A server may start its own only during the measurement. */
export function commonManager(servers: readonly ServerFacts[]): ManagerProgram {
  return servers.find(({ manager }) => manager !== unknownManager)?.manager ?? unknownManager;
}

/** Returns the timers on which all servers that report them agree. */
export function commonTimers(servers: readonly ServerFacts[]): Record<string, number> {
  const all = servers.flatMap(({ timers }) => Object.entries(timers));
  return Object.fromEntries(
    all.filter(([name, value]) => all.every(([other, its]) => other !== name || its === value)),
  );
}

/** Returns the longest time in which these timers detect a lost server; null if they are not known. */
export function detectionMsOf(timers: Readonly<Record<string, number>>): number | null {
  const { token, consensus, deadtime, keepalive = 0 } = timers;
  if (token !== undefined && consensus !== undefined) return token + consensus;
  if (deadtime !== undefined) return 1000 * (deadtime + keepalive);
  if ('advert_int' in timers) return masterDownMsOf(timers);
  // DRBD sends no ping at the end of an interval in which it has received data.
  return 'drbd.ping-int' in timers ? silenceMsOf(timers) + 1000 * drbdTimerOf(timers, 'ping-int') : null;
}
