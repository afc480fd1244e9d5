import { isIPv4 } from 'node:net';
import { Topology } from '../../../lab/machines/topology.ts';
import { resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { valueOf } from '../../../lab/own-cluster/source.ts';
import type { PlanSection } from '../../../lab/stack/plans/plan.ts';
import { schemaProblems } from '../../../lab/util/input/strict-schema.ts';
import { node } from '../../parts/cluster/machines.ts';
import { bootScriptSteps } from './boot-script.ts';
import type { Client } from '../basics/client.ts';
import type { Helper } from '../layout/helpers.ts';
import { NoTwinError } from '../basics/input.ts';
import { isWithin, nthAddress } from '../basics/ipv4.ts';
import { ipOf, type Layout } from '../layout/layout.ts';
import { hostsSteps } from './name-resolution.ts';
import { releaseCardsStep, renameCardCommands } from '../layout/network-cards.ts';

export function clientsOf({ servers, networks }: Layout): Client[] {
  const namePrefix = servers.some((server) => /^sv0\d$/.test(server.node)) ? 'client' : 'sv0';
  return networks.clients.map((address, n) => ({ name: `${namePrefix}${n + 1}`, address }));
}

type Host = Pick<Helper, 'name' | 'addresses' | 'routed'> & { role: 'server' | 'helper' };

/** Servers and helpers, each with an address on every network. */
function hostsOf({ servers, networks }: Layout): Host[] {
  return [
    ...servers.map(({ node: name }, s) => ({
      name,
      role: 'server' as const,
      addresses: networks.all.map(({ addresses }) => addresses[s] ?? ''),
    })),
    ...networks.helpers.map((helper) => ({ ...helper, role: 'helper' as const })),
  ];
}

export function topologyOf(layout: Layout, clients: readonly Client[]): Topology {
  const { configuration, mainFile, servers, networks } = layout;
  const [{ prefix }] = networks.all;
  const hasSerialLine =
    configuration.cib === undefined && configuration.haCf?.some(({ name }) => name === 'serial') === true;
  const parsed = Topology.safeParse({
    domain: 'lab.example',
    networks: networks.all.map((each) => ({
      name: each.name,
      purpose: each.uses.join(', '),
      cidr: `${nthAddress(each.addresses[0] ?? '', each.prefix, 0)}/${each.prefix}`,
    })),
    nodes: [
      ...clients.map(({ name, address, source }) =>
        node(name, 'client', [
          {
            name: 'eth1',
            guestName: 'eth1',
            network: 'cluster',
            address: `${address}/${prefix}`,
            sendsFrom: source,
          },
        ]),
      ),
      ...hostsOf(layout).map(({ name, role, addresses }) =>
        node(
          name,
          role,
          networks.all.map((each, n) => ({
            name: `eth${n + 1}`,
            guestName: each.nic,
            network: each.name,
            address: `${addresses[n] ?? ''}/${each.prefix}`,
          })),
        ),
      ),
    ],
    serviceAddresses: [{ address: `${networks.service}/${prefix}`, network: 'cluster' }],
    ...(hasSerialLine ? { serialLines: [{ between: servers.map((each) => each.node) }] } : {}),
  });
  if (!parsed.success)
    throw new NoTwinError(
      mainFile,
      schemaProblems(parsed.error).join('; '),
      'check the names and addresses of the servers',
    );
  return parsed.data;
}

/** Gives the machines the user's host names, card names and addresses. */
export function machinesSection(layout: Layout, clients: readonly Client[]): PlanSection {
  const { servers, networks } = layout;
  const [first] = networks.all;
  const services = [networks.service, ...layout.services.slice(1).map((each) => ipOf(each.address))];
  const all = [...clients, ...hostsOf(layout)].map(({ name }) => name);
  const up = (nic: string, prefix: number, addresses: readonly string[]): string[] => [
    ...addresses.map((address) => `ip address add ${address}/${prefix} broadcast + dev ${nic}`),
    `ip link set ${nic} up`,
  ];
  const behindRouter = [
    ...networks.pinged,
    ...clients.flatMap(({ source }) => source ?? []),
    ...networks.helpers.flatMap(({ routed }) => routed ?? []),
  ];
  const scripts = [
    ...clients.map(({ address, source }, n) => [
      ...renameCardCommands(['eth1']),
      ...up('eth1', first.prefix, [address]),
      // The first client stands in for the gateways that the cluster pings.
      ...[...(n === 0 ? networks.pinged : []), ...(source === undefined ? [] : [source])].map(
        (each) => `ip address replace ${each}/32 dev eth1`,
      ),
      ...(source === undefined ? [] : services.map((each) => `ip route add ${each} dev eth1 src ${source}`)),
    ]),
    ...hostsOf(layout).map(({ name, addresses, routed }, s) => [
      // hostname(1) refuses an underscore. /etc/hostname is written only once, because the disk may be full
      // at a later boot.
      `echo ${servers[s]?.host ?? name} >/proc/sys/kernel/hostname`,
      '[ "$(uname -n)" = "$(cat /etc/hostname)" ] || uname -n >/etc/hostname',
      ...renameCardCommands(networks.all.map(({ nic }) => nic)),
      ...networks.all.flatMap(({ nic, prefix, aliases }, n) =>
        up(nic, prefix, [addresses[n] ?? '', ...(aliases[s] ?? [])]),
      ),
      ...(routed === undefined ? [] : [`ip address add ${routed}/32 dev ${first.nic}`]),
      ...behindRouter.map((each) => `ip route replace ${each} dev ${first.nic}`),
      ...(s < servers.length ? defaultRouteCommands(layout, s) : []),
    ]),
  ];
  return {
    title: 'Machines',
    text: 'The servers get your names and addresses. The management interface, eth0, is renamed to lab0 and gets its own routing table.',
    steps: [
      ...hostsSteps(layout, clients),
      releaseCardsStep(all),
      ...bootScriptSteps(
        'network',
        new Map(all.map((name, n) => [name, scripts[n] ?? []])),
        'network.target',
      ),
    ],
  };
}

/** Gives a server the default route that the agent IPsrcaddr changes. Its peer stands in for the gateway. */
function defaultRouteCommands({ configuration, networks }: Layout, server: number): string[] {
  const agent = resourcesOf(configuration).find(({ type }) => type === 'IPsrcaddr');
  if (agent === undefined) return [];
  // In haresources, the address is the first argument.
  const address = valueOf(agent.params, 'ipaddress', '1') ?? '';
  const network = networks.all.find((each) => isIPv4(address) && isWithin(each, address)) ?? networks.all[0];
  return [`ip route add default via ${network.addresses[server === 0 ? 1 : 0] ?? ''}`];
}
