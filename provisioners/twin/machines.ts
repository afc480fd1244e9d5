import { Topology } from '../../lab/machines/topology.ts';
import type { PlanSection } from '../../lab/plans/plan.ts';
import { complaints } from '../../lab/util/strict-schema.ts';
import { node } from '../parts/cluster/machines.ts';
import { file, run } from '../parts/guest/steps.ts';
import { NoTwinError, type Input } from './input.ts';
import { nthAddress } from './ipv4.ts';
import { managementAddress, type Networks } from './networks.ts';
import type { Servers } from './servers.ts';
import { bootScriptSteps } from './boot-script.ts';

export interface Client {
  name: string;
  address: string;
  /** The address that the service sees, if its own would not be let in. */
  source?: string;
  /** A host name that the service lets in. */
  alias?: string;
}

export function clientsOf(servers: Servers, { clients }: Networks): Client[] {
  const stem = servers.some((server) => /^sv0[12]$/.test(server.node)) ? 'client' : 'sv0';
  return clients.map((address, n) => ({ name: `${stem}${n + 1}`, address }));
}

export function topologyOf(
  { configuration, start }: Input,
  servers: Servers,
  clients: readonly Client[],
  networks: Networks,
): Topology {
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
          { name: 'eth1', network: 'cluster', address: `${address}/${prefix}`, sendsFrom: source },
        ]),
      ),
      ...servers.map((server, s) =>
        node(
          server.node,
          'server',
          networks.all.map((each, n) => ({
            name: `eth${n + 1}`,
            guestName: each.nic,
            network: each.name,
            address: `${each.addresses[s] ?? ''}/${each.prefix}`,
          })),
        ),
      ),
    ],
    serviceAddresses: [{ address: `${networks.service}/${prefix}`, network: 'cluster' }],
    ...(hasSerialLine ? { serialLines: [{ between: servers.map((each) => each.node) }] } : {}),
  });
  if (!parsed.success)
    throw new NoTwinError(
      start,
      complaints(parsed.error).join('; '),
      'check the names and addresses of the servers',
    );
  return parsed.data;
}

/** Gives the machines the user's host names, card names and addresses. */
export function machinesSection(
  servers: Servers,
  clients: readonly Client[],
  networks: Networks,
): PlanSection {
  const [first] = networks.all;
  const all = [...clients.map(({ name }) => name), ...servers.map((each) => each.node)];
  const up = (nic: string, prefix: number, addresses: readonly string[]): string[] => [
    ...addresses.map((address) => `ip address add ${address}/${prefix} broadcast + dev ${nic}`),
    `ip link set ${nic} up`,
  ];
  const scripts = [
    ...clients.map(({ address, source }, n) => [
      ...renamed(['eth1']),
      ...up('eth1', first.prefix, [address]),
      ...[...(n === 0 ? networks.pinged : []), ...(source === undefined ? [] : [source])].map(
        (each) => `ip address replace ${each}/32 dev eth1`,
      ),
      ...(source === undefined ? [] : [`ip route add ${networks.service} dev eth1 src ${source}`]),
    ]),
    ...servers.map(({ host }, s) => [
      // hostname(1) refuses an underscore.
      `echo ${host} >/proc/sys/kernel/hostname; echo ${host} >/etc/hostname`,
      ...renamed(networks.all.map(({ nic }) => nic)),
      ...networks.all.flatMap(({ nic, prefix, addresses, aliases }) =>
        up(nic, prefix, [addresses[s] ?? '', ...(aliases[s] ?? [])]),
      ),
      ...[...networks.pinged, ...clients.flatMap(({ source }) => source ?? [])].map(
        (each) => `ip route replace ${each} dev ${first.nic}`,
      ),
    ]),
  ];
  const hosts = [
    '127.0.0.1 localhost',
    ...[...networks.hosts].map(([name, address]) => `${address} ${name}`),
    // sm-notify refuses a source address without a name, and the twin has no DNS.
    `${networks.service} lab-service`,
    ...clients.map(({ name, address, source = address, alias = '' }) => `${source} ${alias} ${name}`),
  ];
  return {
    title: 'Machines',
    text: 'The servers get your names and addresses. The card of the provider becomes lab0, with a routing table of its own.',
    steps: [
      file(all, '/etc/hosts', `${hosts.join('\n')}\n`),
      run(all, 'Leave the cards to a script', [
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

/** In two steps, because a new name may be the old one of another card. */
function renamed(nics: readonly string[]): string[] {
  return [
    `for n in $(seq 0 ${nics.length}); do`,
    '  for _ in $(seq 300); do [ -e "/sys/class/net/eth$n" ] && break; sleep 0.1; done',
    '  ip address flush dev "eth$n"; ip link set "eth$n" down; ip link set "eth$n" name "lab$n"',
    'done',
    ...nics.map((nic, n) => `ip link set lab${n + 1} name ${nic}`),
    `ip address add ${managementAddress}/32 dev lab0; ip link set lab0 up`,
    `ip route add default dev lab0 table 99; ip rule add from ${managementAddress} table 99`,
  ];
}
