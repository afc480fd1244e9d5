import { dirname } from 'node:path/posix';
import { Topology } from '../../lab/machines/topology.ts';
import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import { schemaProblems } from '../../lab/util/strict-schema.ts';
import { node } from '../parts/cluster/machines.ts';
import { file, run } from '../parts/guest/steps.ts';
import { bootScriptSteps } from './boot-script.ts';
import type { Helper } from './helpers.ts';
import { NoTwinError } from './input.ts';
import { nthAddress } from './ipv4.ts';
import { ipOf, type Layout } from './layout.ts';

/** `addressFile` stores the address at which the provider reaches the machine. `leaseFile` marks it as a DHCP lease. */
const [addressFile, leaseFile] = ['/usr/local/lib/lab/address', '/usr/local/lib/lab/address-is-leased'];

export interface Client {
  name: string;
  address: string;
  /** The source address that the client uses if the service would reject the client's own address. */
  source?: string;
  /** An additional host name for the client, which the service accepts. */
  alias?: string;
}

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
      ...renameNicCommands(['eth1']),
      ...up('eth1', first.prefix, [address]),
      // The first client stands in for the gateways that the cluster pings.
      ...[...(n === 0 ? networks.pinged : []), ...(source === undefined ? [] : [source])].map(
        (each) => `ip address replace ${each}/32 dev eth1`,
      ),
      ...(source === undefined ? [] : services.map((each) => `ip route add ${each} dev eth1 src ${source}`)),
    ]),
    ...hostsOf(layout).map(({ name, addresses, routed }, s) => [
      // hostname(1) refuses an underscore. /etc/hostname is written only once, because the disk may be full at a later boot.
      `echo ${servers[s]?.host ?? name} >/proc/sys/kernel/hostname`,
      '[ "$(uname -n)" = "$(cat /etc/hostname)" ] || uname -n >/etc/hostname',
      ...renameNicCommands(networks.all.map(({ nic }) => nic)),
      ...networks.all.flatMap(({ nic, prefix, aliases }, n) =>
        up(nic, prefix, [addresses[n] ?? '', ...(aliases[s] ?? [])]),
      ),
      ...(routed === undefined ? [] : [`ip address add ${routed}/32 dev ${first.nic}`]),
      ...behindRouter.map((each) => `ip route replace ${each} dev ${first.nic}`),
    ]),
  ];
  const hosts = [
    '127.0.0.1 localhost',
    ...[...networks.hosts].map(([name, address]) => `${address} ${name}`),
    // sm-notify refuses a source address without a name, and the twin has no DNS.
    ...services.map((address, n) => `${address} lab-service${n || ''}`),
    ...clients.map(({ name, address, source = address, alias = '' }) => `${source} ${alias} ${name}`),
  ];
  return {
    title: 'Machines',
    text: 'The servers get your names and addresses. The management interface, eth0, is renamed to lab0 and gets its own routing table.',
    steps: [
      file(all, '/etc/hosts', `${hosts.join('\n')}\n`),
      run(all, 'Let a boot script configure the interfaces', [
        `mkdir -p ${dirname(addressFile)}`,
        `ip -4 -o address show eth0 | sed -n '1s,.* inet \\([0-9.]*\\).*,\\1,p' >${addressFile}`,
        `if pkill -x dhclient; then touch ${leaseFile}; fi`,
        "printf 'auto lo\\niface lo inet loopback\\n' >/etc/network/interfaces",
        ': >/etc/resolv.conf',
      ]),
      ...bootScriptSteps(
        'network',
        new Map(all.map((name, n) => [name, scripts[n] ?? []])),
        'network.target',
      ),
    ],
  };
}

/** Returns commands that rename the network cards. This takes two steps, because a new name may be the old name of another card. */
function renameNicCommands(nics: readonly string[]): string[] {
  return [
    `for n in $(seq 0 ${nics.length}); do`,
    '  for _ in $(seq 300); do [ -e "/sys/class/net/eth$n" ] && break; sleep 0.1; done',
    '  ip address flush dev "eth$n"; ip link set "eth$n" down; ip link set "eth$n" name "lab$n"',
    'done',
    ...nics.map((nic, n) => `ip link set lab${n + 1} name ${nic}`),
    `read -r own <${addressFile}`,
    'ip address add "$own/32" dev lab0; ip link set lab0 up',
    'ip route add default dev lab0 table 99; ip rule add from "$own" table 99',
    // Vagrant finds a libvirt machine by its DHCP lease. dhclient keeps renewing the lease, but does not configure the card.
    `[ ! -e ${leaseFile} ] || dhclient -nw -sf /bin/true lab0`,
  ];
}
