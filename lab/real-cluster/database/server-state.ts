import { z } from 'zod';
import { ServerRole } from '../../results/measurement.ts';
import { printable } from '../../util/text/printable.ts';

const text = z.string().default('');
const count = z.coerce.number().catch(0);

/**
 * What a database server says about itself, and what database-server.pl makes of it. That program also reads
 * `read_only` and `busy`, and database-succession.pl reads `first_row`.
 */
const Fields = z.object({
  role: ServerRole,
  /** The same until the server is restarted. */
  process: z.string(),
  /** The identity in its data and settings: the system identifier, or the server id and UUID. */
  data: z.string(),
  /** The identity of its machine and port. PostgreSQL has none. */
  machine: text,
  /** Its port, after its host name or the address on which it was reached. */
  address: text,
  /** In seconds; the first since 1970. */
  started: count,
  uptime: count,
  /** For PostgreSQL. The timeline is hexadecimal. */
  timeline: text,
  /** For MySQL: its server id, and that of the server with which it replicates both ways. */
  id: text,
  peer: text,
  /** What it replicates from, as `<id>:running`, `<id>:half` or `<id>:stopped`, with commas. */
  sources: text,
  /** Its Galera cluster or replication group, and that one's present membership if it belongs to it. */
  cluster: text,
  view: text,
  /** From the writer: its hardware address, and the seconds since the last commit on the server before it. */
  mac: text,
  since_commit: count,
});

export type ServerState = z.infer<typeof Fields> & {
  /** As it was printed. Later programs take this over. */
  line: string;
};

/** Parses `name=value ...`; undefined if that is not the state of a server. */
export function parseServerState(line: string): ServerState | undefined {
  const fields = [...printable(line).matchAll(/(\w+)=(\S*)/g)].map(([, name, value]) => [name, value]);
  const { data } = Fields.safeParse(Object.fromEntries(fields));
  return data && { ...data, line };
}

export const isWritableReplica = (server: ServerState | undefined): boolean =>
  server?.role === 'replica' || server?.role === 'stopped-replica';

/** A host of the URL, and the server that has answered there. */
export interface HostState {
  host: string;
  server: ServerState | undefined;
  /** True if something runs there, but has not let lab ask what it is. */
  refuses?: boolean;
}

/** Returns a host for each primary, if they do not all belong to one cluster; otherwise none. */
export function separatePrimariesOf(hosts: readonly HostState[]): string[] {
  const primaries = hosts.flatMap(({ host, server }) => (server?.role === 'primary' ? { host, server } : []));
  const distinct = primaries.filter(
    ({ server }, n) => primaries.findIndex((each) => each.server.process === server.process) === n,
  );
  const [first, ...others] = distinct;
  const isOneCluster =
    first === undefined || others.every(({ server }) => areOneCluster(first.server, server));
  return isOneCluster ? [] : distinct.map(({ host }) => host);
}

function areOneCluster(a: ServerState, b: ServerState): boolean {
  // Two parts of a cluster that were each forced to go on have the same name, and may have the same view.
  if (a.view !== '') return a.cluster === b.cluster && a.view === b.view && !a.view.startsWith('1/');
  return a.peer !== '' && a.peer === b.id && [a, b].every(({ sources }) => sources.endsWith(':running'));
}
