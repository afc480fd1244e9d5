import { drbdEvents } from '../../software/drbd/log.ts';
import { graceWatch } from '../../software/nfs/log.ts';
import type { Monitor, MonitorEvent } from '../../stack.ts';
import { addressAsReplica, addressWatch } from '../../stack/address-watch.ts';
import type { ServerFacts } from './server-facts.ts';

/** What the clients use, and what the servers have in common. */
export interface WatchedService {
  addresses: readonly string[];
  hasNfs4: boolean;
  hasDrbd: boolean;
}

/** The commands of a server's monitors, which all print to one stream, and a parser for that stream. */
export interface Monitors {
  commands: string[];
  parse(line: string): MonitorEvent[];
}

/** Only root may ask DRBD for its state. */
export const showsDrbd = ({ isRoot, versions }: ServerFacts): boolean => isRoot && 'drbd' in versions;

export const hasDrbd9 = ({ versions }: ServerFacts): boolean => Number.parseInt(versions['drbd'] ?? '') >= 9;

export function monitorsOf(server: ServerFacts, { addresses, hasNfs4, hasDrbd }: WatchedService): Monitors {
  const { name } = server;
  const running: Monitor[] = [
    ...(addresses.length > 0 ? [addressWatch(name, addresses)] : []),
    ...(showsDrbd(server) ? [hasDrbd9(server) ? onlyRoles(drbdEvents(name)) : drbdEvents(name)] : []),
    ...(hasNfs4 && server.isRoot ? [graceWatch(name)] : []),
  ];
  // Without DRBD, the address shows which server is active. Its lines come from the monitor above.
  const standIns = hasDrbd ? [] : addresses.map((address) => addressAsReplica(name, address));
  return {
    commands: running.map(({ command }) => command),
    parse: (line) => [...running, ...standIns].flatMap((monitor) => monitor.parse(line) ?? []),
  };
}

/** lab's picture of a replica has a single peer, so of DRBD 9 it keeps only who is primary. */
function onlyRoles(monitor: Monitor): Monitor {
  return {
    ...monitor,
    parse: (line) => {
      const event = monitor.parse(line);
      return event?.kind === 'promoted' || event?.kind === 'demoted' ? event : undefined;
    },
  };
}
