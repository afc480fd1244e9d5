import { drbdEvents, parseDrbd9Event } from '../../software/drbd/log.ts';
import { everySeconds, parseGraceLine } from '../../software/nfs/log.ts';
import type { Monitor, MonitorEvent } from '../../stack.ts';
import { addressAsReplica, addressWatch } from '../../stack/address-watch.ts';
import { guestProgram } from '../../util/programs/guest-program.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { ServerFacts } from './server-facts.ts';

/** What the clients use, and what the servers have in common. */
export interface WatchedService {
  addresses: readonly string[];
  hasNfs4: boolean;
  /** Undefined if lab cannot ask any server about DRBD. */
  drbdVersion: string | undefined;
}

/** The commands of a server's monitors, which all print to one stream, and a parser for that stream. */
export interface Monitors {
  commands: string[];
  parse(line: string): MonitorEvent[];
  /** Returns what a monitor should show, and why it has failed. */
  complaintIn(line: string): { about: string; text: string } | undefined;
}

/** Only root may ask DRBD for its state. */
export const drbdVersionOf = (servers: readonly ServerFacts[]): string | undefined =>
  servers.find(({ isRoot, versions }) => isRoot && 'drbd' in versions)?.versions['drbd'];

export function monitorsOf(
  server: ServerFacts,
  { addresses, hasNfs4, drbdVersion }: WatchedService,
): Monitors {
  const { name, isRoot, versions } = server;
  const running = new Map<string, Monitor>();
  if (addresses.length > 0) running.set('the addresses', addressWatch(name, addresses));
  // A standby may load DRBD only when its cluster manager starts.
  if (drbdVersion !== undefined && isRoot)
    running.set('DRBD', drbdWatch(name, versions['drbd'] ?? drbdVersion));
  if (hasNfs4 && isRoot) running.set('the grace period of NFS', graceWatch(name));
  // Without DRBD, the address shows which server is active. Its lines come from the monitor above.
  const standIns = drbdVersion === undefined ? addresses.map((each) => addressAsReplica(name, each)) : [];
  return {
    commands: [...running.values()].map(({ command }) => command),
    parse: (line) => [...running.values(), ...standIns].flatMap((monitor) => monitor.parse(line) ?? []),
    complaintIn: (line) => {
      const [, number, text = ''] = /^lab-complaint (\d+) (.+)/.exec(line) ?? [];
      const about = ['the journal', ...running.keys()][Number(number)];
      // A server that shuts down ends all processes, with SIGTERM or SIGHUP.
      return about === undefined || /Terminated|Hangup|status (?:129|143)$/.test(text)
        ? undefined
        : { about, text };
    },
  };
}

function drbdWatch(node: string, version: string): Monitor {
  return Number.parseInt(version) >= 9 ? { ...drbdEvents(node), parse: parseDrbd9Event } : drbdEvents(node);
}

function graceWatch(node: string): Monitor {
  const program = guestProgram(new URL('nfs-grace.sh', import.meta.url), { everySeconds });
  return { node, command: `exec bash -c ${shellQuote(program)}`, parse: parseGraceLine };
}
