import { isIP } from 'node:net';
import type { Configuration } from '../../../lab/own-cluster/cluster.ts';
import { hostEntriesOf, type HostEntry } from '../../../lab/own-cluster/formats/hosts/read.ts';
import { peerNamesOf } from '../../../lab/own-cluster/nodes.ts';
import { exportsOf } from '../../../lab/own-cluster/resources.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import { memoised } from '../../../lab/util/memoised.ts';
import { file } from '../../parts/guest/steps.ts';
import { nthAddress } from '../basics/ipv4.ts';
import { ipOf, type Layout } from '../layout/layout.ts';
import type { Client } from '../basics/client.ts';
import { always, onTakeover } from '../basics/occasions.ts';

type Entry = Pick<HostEntry, 'address' | 'names'>;

/**
 * The network of hosts that only need a name. It is reserved for tests (RFC 2544), and no machine is in it.
 */
const absentHosts = { address: '198.19.0.0', prefix: 16 };

/**
 * Writes /etc/hosts on every machine. Each server gets its own file; the others get that of the first server.
 */
export function hostsSteps(layout: Layout, clients: readonly Client[]): PlanStep[] {
  const others = [...clients, ...layout.networks.helpers];
  const machines = [
    ...others.map(({ name }) => ({ name, configuration: layout.configuration })),
    ...layout.servers.map(({ node, configuration }) => ({ name: node, configuration })),
  ];
  const textOf = memoised((configuration: Configuration) => hostsText(layout, clients, configuration));
  const byText = Map.groupBy(machines, ({ configuration }) => textOf(configuration));
  return [...byText].map(([text, same]) =>
    file(
      same.map(({ name }) => name),
      '/etc/hosts',
      text,
    ),
  );
}

/** Returns the user's lines, followed by the names that the twin needs and the file lacks. */
function hostsText(layout: Layout, clients: readonly Client[], configuration: Configuration): string {
  const needed = neededEntries(layout, clients);
  const addressInTwin = new Map(
    needed.toReversed().flatMap(({ address, names }) => names.map((name) => [name.toLowerCase(), address])),
  );
  const own = hostEntriesOf(configuration).map((entry) => withoutConflicts(layout, entry, addressInTwin));
  const ownNames = namesIn(own);
  const lacking = needed.map(({ address, names }) => ({
    address,
    names: names.filter((name) => !ownNames.has(name.toLowerCase())),
  }));
  const localhost = { address: '127.0.0.1', names: ['localhost'] };
  const addedNames = namesIn([localhost, ...lacking]);
  const isKnown = (name: string): boolean => ownNames.has(name) || addedNames.has(name);
  const lines = [localhost, ...own, ...lacking, ...unknownNfsClients(layout, configuration, isKnown)]
    .filter(({ names }) => names.length > 0)
    .map(({ address, names }) => `${address} ${names.join(' ')}\n`);
  return [...new Set(lines)].join('');
}

function namesIn(entries: readonly Entry[]): Set<string> {
  const found = new Set<string>();
  for (const { names } of entries) for (const name of names) found.add(name.toLowerCase());
  return found;
}

function neededEntries({ networks, services }: Layout, clients: readonly Client[]): Entry[] {
  const serviceAddresses = [networks.service, ...services.slice(1).map(({ address }) => ipOf(address))];
  return [
    ...[...networks.hosts].map(([name, address]) => ({ address, names: [name] })),
    // sm-notify refuses a source address without a name, and the twin has no DNS.
    ...serviceAddresses.map((address, n) => ({ address, names: [`lab-service${n || ''}`] })),
    ...clients.map(({ name, address, source = address, alias }) => ({
      address: source,
      names: alias === undefined ? [name] : [alias, name],
    })),
  ];
}

/** Removes the names of the twin's machines from a line whose address that machine does not have. */
function withoutConflicts(
  layout: Layout,
  entry: HostEntry,
  addressInTwin: ReadonlyMap<string, string>,
): Entry {
  const names = entry.names.filter((name) => {
    const inTwin = addressInTwin.get(name.toLowerCase());
    if (inTwin === undefined || addressesBeside(layout, inTwin).includes(entry.address)) return true;
    layout.addCaveat(
      entry.at,
      `In the twin, ${name} resolves to ${inTwin}, because the other machines cannot reach it at ${entry.address}.`,
      ...(isUsedByCluster(layout, name)
        ? [{ what: `another address for ${name} than ${entry.address}`, when: always }]
        : []),
    );
    return false;
  });
  return { address: entry.address, names };
}

/** Returns true if the servers find each other by this name. */
function isUsedByCluster({ servers }: Layout, name: string): boolean {
  return servers.some(({ configuration }) => peerNamesOf(configuration).includes(name.toLowerCase()));
}

/**
 * Returns all addresses of the server that has this address; for any other machine, only the address itself.
 */
function addressesBeside({ servers, networks }: Layout, address: string): string[] {
  const byServer = servers.map((_, s) =>
    networks.all.flatMap(({ addresses, aliases }) => [addresses[s] ?? '', ...(aliases[s] ?? [])]),
  );
  return byServer.find((addresses) => addresses.includes(address)) ?? [address];
}

/**
 * Makes up an address for each host in the exports that only DNS knows. exportfs fails if it cannot resolve a
 * name.
 */
function unknownNfsClients(
  { addCaveat }: Layout,
  configuration: Configuration,
  isKnown: (lowerCaseName: string) => boolean,
): Entry[] {
  const added = new Map<string, Entry>();
  for (const { clients: name, at } of exportsOf(configuration)) {
    const isHostName = /^\w[\w.-]*$/.test(name) && isIP(name) === 0;
    const key = name.toLowerCase();
    if (!isHostName || isKnown(key) || added.has(key)) continue;
    addCaveat(at, `Your files have no address for ${name}, and the twin has no DNS, so it makes one up.`, {
      what: 'a made-up address for each NFS client that only DNS knows',
      when: onTakeover,
    });
    const address = nthAddress(absentHosts.address, absentHosts.prefix, added.size + 1);
    added.set(key, { address, names: [name] });
  }
  return [...added.values()];
}
