import { Topology, type Nic, type Node } from '../../../lab/machines/topology.ts';
import type { Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import type { Service, Volume } from '../../model/cluster-model.ts';
import { slowestResyncMib } from './drbd.ts';

/** Names and paths that the current editions have in common. */
export const common = {
  device: '/dev/drbd0',
  minor: 0,
  /** Device-mapper device between the loop device and DRBD, which can be made to fail or to stall. */
  dataDisk: 'lab-data',
  /** The server that holds the service first. */
  preferred: 'nfs01',
  /** The service address. */
  service: '192.168.33.20',
  nic: 'eth1',
  kernelLog: '/var/log/kern.log',
} as const;

/** What their services have in common. */
export const commonService = {
  addresses: [common.service],
  network: 'cluster',
  preferred: common.preferred,
  minors: [common.minor],
} as const satisfies Partial<Service>;

/** Returns their only volume. @param usualRateMib of a resync, if no rate is set */
export function volumeOf(
  { resource, minor, drbdPort, dataDisk }: Pick<Volume, 'resource' | 'minor' | 'drbdPort' | 'dataDisk'>,
  network: string,
  settings: Settings,
  usualRateMib = slowestResyncMib,
): Volume {
  const resyncSeconds =
    numberSetting(settings, 'drbd.size') / (numberSetting(settings, 'drbd.resyncRate') || usualRateMib);
  return { resource, minor, drbdPort, dataDisk, network, resyncSeconds };
}

/**
 * Returns the machines of the current editions: two clients and two servers on the network `cluster`.
 * @param purpose what that network carries
 * @param crossover a cable between the servers, with their addresses on it
 */
export function fourMachines(
  purpose: string,
  crossover?: { cidr: string; addresses: readonly [string, string] },
): Topology {
  const machine = (name: string, role: Node['role'], address: string, second?: string): Node =>
    node(name, role, [
      nic(common.nic, 'cluster', `${address}/24`),
      ...(second === undefined ? [] : [nic('eth2', 'crossover', second)]),
    ]);
  const cable = 'a cable between the servers: heartbeat and replication';
  return Topology.parse({
    domain: 'lab.example',
    networks: [
      { name: 'cluster', purpose, cidr: '192.168.33.0/24' },
      ...(crossover === undefined ? [] : [{ name: 'crossover', purpose: cable, cidr: crossover.cidr }]),
    ],
    nodes: [
      machine('sv01', 'client', '192.168.33.11'),
      machine('sv02', 'client', '192.168.33.12'),
      machine('nfs01', 'server', '192.168.33.21', crossover?.addresses[0]),
      machine('nfs02', 'server', '192.168.33.22', crossover?.addresses[1]),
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
