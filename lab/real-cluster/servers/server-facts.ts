import type { ClusterFacts } from '../../results/cluster/cluster-facts.ts';
import { HostError } from '../../util/errors.ts';
import { guestProgram } from '../../util/programs/guest-program.ts';
import type { Server } from '../targets.ts';
import type { ServerMachine } from './server-machine.ts';

export interface ServerFacts extends Server {
  isRoot: boolean;
  /** The names by which logs may refer to the server. */
  namesInLogs: string[];
  manager: ClusterFacts['manager'];
  /** The timers that it runs with, under the names and in the units of a lab's settings. */
  timers: Record<string, number>;
  versions: Record<string, string>;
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

const managers = ['pacemaker', 'heartbeat', 'keepalived'] as const;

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
    advert_int: valuesOf('advert_int'),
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
  return {
    ...server,
    isRoot: valuesOf('user')[0] === '0',
    namesInLogs: [...new Set([...names, ...names.map((name) => name.split('.')[0] ?? name)])],
    manager: managers.find((name) => valuesOf('manager').includes(name)) ?? 'other',
    timers: Object.fromEntries(timers),
    versions: Object.fromEntries(versions),
  };
}

/** ha.cf gives times in seconds, or with the suffix `ms`. */
const timerValue = (text: string): number =>
  text.endsWith('ms') ? Number(text.slice(0, -2)) / 1000 : Number(text);

/** Returns the timers on which all servers that report them agree. */
export function commonTimers(servers: readonly ServerFacts[]): Record<string, number> {
  const all = servers.flatMap(({ timers }) => Object.entries(timers));
  return Object.fromEntries(
    all.filter(([name, value]) => all.every(([other, its]) => other !== name || its === value)),
  );
}

/** Returns the longest time in which these timers detect a lost server; null if they are not known. */
export function detectionMsOf(timers: Readonly<Record<string, number>>): number | null {
  const { token, consensus, deadtime, keepalive = 0, advert_int: advertisement } = timers;
  if (token !== undefined && consensus !== undefined) return token + consensus;
  if (deadtime !== undefined) return 1000 * (deadtime + keepalive);
  // A backup waits for three advertisements, and for less than one more (RFC 5798, 6.1).
  return advertisement === undefined ? null : 4000 * advertisement;
}
