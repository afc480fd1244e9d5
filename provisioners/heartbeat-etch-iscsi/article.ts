import { Topology, type Node } from '../../lab/machines/topology.ts';
import { debianEtch } from '../../lab/machines/platforms/debian-etch.ts';
import { bondedServer } from './layout.ts';
import { nic } from '../parts/cluster/machines.ts';
import type { Article } from '../parts/period-edition.ts';

/**
 * The article's two servers; it describes no client. Their network cards are numbered differently than in the
 * article, because providers use eth0 themselves. The article gives DRBD a network, 192.168.2.0, but no card
 * for it; here DRBD uses eth4.
 */
const machines = Topology.parse({
  domain: 'linuxfellaz.net',
  networks: [
    { name: 'storage', purpose: 'iSCSI and NFS, over the bond', cidr: '192.168.178.0/24' },
    { name: 'replication', purpose: 'DRBD', cidr: '192.168.2.0/24' },
  ],
  nodes: [
    periodServer('master', '192.168.178.2/24', '192.168.2.1/24'),
    periodServer('slave', '192.168.178.3/24', '192.168.2.2/24'),
  ],
  serviceAddresses: [{ address: '192.168.178.174/24', network: 'storage' }],
});

function periodServer(name: string, address: string, replication: string): Node {
  const bonded = bondedServer(name, 'storage', address);
  return { ...bonded, nics: [...bonded.nics, nic('eth4', 'replication', replication)] };
}

export const article: Article = {
  title: 'Building up a High-Available Server-environment hosting Windows- and Linux-Server',
  author: 'Thomas Halinka',
  date: 'copy dated 2008-04-22; the kernel that it uses is from 2007',
  language: 'en',
  platform: debianEtch,
  topology: () => machines,
};

/** Section titles of the article, as it prints them, without the trailing colon. */
export const section = {
  motivation: 'Motivation',
  goal: 'Goal',
  requirements: 'Requirements',
  base: 'Installing the HA-CLUSTER (MASTER/SLAVE)',
  time: 'Synchronize System Time',
  nfs: 'High-Available NFS-Server',
  drbdInstall: 'Install DRBD',
  drbdSetup: 'Configure DRBD',
  heartbeat: 'Install And Configure heartbeat',
  tests: 'First Tests',
  packages: 'Install further needed packages',
  mysql: 'Prepare mySQL',
  bonding: 'Setup NIC-Bonding',
  target: 'ISCSI-Target',
  initiator: 'ISCSI-Initiator',
} as const;
