import { addressesOf, addressOf, Topology, type Nic, type Node } from '../../../lab/machines/topology.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import type { ServiceModel, Volume } from '../../model/cluster-model.ts';
import { file } from '../guest/steps.ts';
import { drbdDefaultResyncMib } from '../../../lab/software/drbd/timers.ts';

/** The machines of the built-in stacks in the edition `current`. The service starts on the first server. */
export const first = 'nfs01';
export const second = 'nfs02';
export const servers = [first, second];
export const clients = ['sv01', 'sv02'];
export const peerOf = (server: string): string => (server === first ? second : first);

/** Names and paths that the built-in stacks have in common. */
export const common = {
  device: '/dev/drbd0',
  minor: 0,
  /** Device-mapper device between the loop device and DRBD, which can be made to fail or to stall. */
  dataDisk: 'lab-data',
  preferred: first, // The server on which the service starts.
  domain: 'lab.example',
  /** The subnet of the network `cluster`. */
  network: '192.168.33.0/24',
  /** The service address. */
  service: '192.168.33.20',
  nic: 'eth1',
  kernelLog: '/var/log/kern.log',
} as const;

/** What the services of the built-in stacks have in common. */
export const commonService = {
  addresses: [common.service],
  network: 'cluster',
  preferred: common.preferred,
  minors: [common.minor],
} as const satisfies Partial<ServiceModel>;

/**
 * Returns the DRBD volume of a built-in stack.
 * @param defaultRateMib the resync rate in MiB/s if `drbd.resyncRate` is 0
 */
export function volumeOf(
  { resource, minor, drbdPort, dataDisk }: Pick<Volume, 'resource' | 'minor' | 'drbdPort' | 'dataDisk'>,
  network: string,
  settings: Settings,
  defaultRateMib = drbdDefaultResyncMib,
): Volume {
  const resyncSeconds =
    numberSetting(settings, 'drbd.size') / (numberSetting(settings, 'drbd.resyncRate') || defaultRateMib);
  const policy = settings['drbd.fencing'];
  const waitsForFencing = policy === undefined ? undefined : policy === 'resource-and-stonith';
  return { resource, minor, drbdPort, dataDisk, network, resyncSeconds, waitsForFencing };
}

/**
 * Returns the machines of a built-in stack: two clients and two servers on the network `cluster`.
 * @param purpose what that network carries
 * @param crossover a cable between the servers, with their addresses on it
 */
export function fourMachines(
  purpose: string,
  crossover?: { cidr: string; addresses: readonly [string, string] },
): Topology {
  const machine = (name: string, role: Node['role'], address: string, cableAddress?: string): Node =>
    node(name, role, [
      nic(common.nic, 'cluster', `${address}/24`),
      ...(cableAddress === undefined ? [] : [nic('eth2', 'crossover', cableAddress)]),
    ]);
  const cableUse = 'a cable between the servers: heartbeat and replication';
  return Topology.parse({
    domain: common.domain,
    networks: [
      { name: 'cluster', purpose, cidr: common.network },
      ...(crossover === undefined ? [] : [{ name: 'crossover', purpose: cableUse, cidr: crossover.cidr }]),
    ],
    nodes: [
      machine('sv01', 'client', '192.168.33.11'),
      machine('sv02', 'client', '192.168.33.12'),
      machine(first, 'server', '192.168.33.21', crossover?.addresses[0]),
      machine(second, 'server', '192.168.33.22', crossover?.addresses[1]),
    ],
    serviceAddresses: [{ address: `${common.service}/24`, network: 'cluster' }],
  });
}

export function node(name: string, role: Node['role'], nics: Nic[]): Node {
  return { name, role, memoryMib: 512, cpus: 1, nics };
}

export function nic(name: string, network: string, address: string): Nic {
  return { name, network, address };
}

/**
 * Writes /etc/hosts on every node. Names then resolve to addresses and back without any DNS, which rpc.mountd
 * and statd rely on.
 */
export function hostsStep(
  { nodes, domain }: Topology,
  services: readonly { name: string; address: string }[],
  remark: { why?: string } = {},
): PlanStep {
  const nodeEntries = nodes.flatMap((each) =>
    addressesOf(each).flatMap(({ network, address }) =>
      network === 'cluster' ? { name: each.name, address } : [],
    ),
  );
  const lines = [
    '127.0.0.1       localhost',
    '::1             localhost ip6-localhost ip6-loopback',
    ...[...nodeEntries, ...services].map(
      ({ name, address }) => `${addressOf(address).padEnd(15)} ${name}.${domain} ${name}`,
    ),
  ];
  return file([...clients, ...servers], '/etc/hosts', `${lines.join('\n')}\n`, remark);
}
