import { Topology } from '../../lab/machines/topology.ts';
import { debianSarge } from '../../lab/machines/platforms/debian-sarge.ts';
import { nic, node } from '../parts/cluster/machines.ts';
import { withSerialLine } from '../parts/heartbeat/heartbeat-media.ts';
import type { Article } from '../parts/period-edition.ts';

/**
 * The article's machines. Their only network card is eth0 in the article; here it is eth1, because providers
 * use eth0 themselves.
 */
const machines = Topology.parse({
  domain: 'example.com',
  networks: [{ name: 'lan', purpose: 'everything: heartbeat, replication and NFS', cidr: '192.168.0.0/24' }],
  nodes: [
    node('client', 'client', [nic('eth1', 'lan', '192.168.0.100/24')]),
    node('server1', 'server', [nic('eth1', 'lan', '192.168.0.172/24')]),
    node('server2', 'server', [nic('eth1', 'lan', '192.168.0.173/24')]),
  ],
  serviceAddresses: [{ address: '192.168.0.174/24', network: 'lan' }],
});

export const article: Article = {
  title: 'Einen hoch-verfügbaren NFS Server aufsetzen (Setting Up A Highly Available NFS Server)',
  author: 'Falko Timme',
  date: '2006',
  language: 'de',
  platform: debianSarge,
  topology: (settings) => withSerialLine(machines, settings),
};

/** Section titles of the article, as it prints them. */
export const section = {
  setup: '1 Mein Setup',
  base: '2 Basis-Installation von server1 und server2',
  time: '3 Synchronisation der System-Zeit',
  nfs: '4 Installation des NFS Servers',
  drbdInstall: '5 Installation von DRBD',
  drbdSetup: '6 Konfiguration von DRBD',
  nfsState: '7 Eine weitere NFS Konfiguration',
  heartbeat: '8 Installation und Konfiguration von heartbeat',
  tests: '9 Erste Tests',
  client: '10 Konfiguration des NFS Clients',
} as const;
