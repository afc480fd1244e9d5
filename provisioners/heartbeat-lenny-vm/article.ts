import { Topology } from '../../lab/machines/topology.ts';
import { debianLenny } from '../../lab/machines/platforms/debian-lenny.ts';
import { serverWithCable, type Article } from '../parts/period-edition.ts';

/**
 * The article's machines. Its network cards eth0 and eth1 are eth1 and eth2 here, because providers use eth0 themselves. It mentions
 * no client, no address of a virtual machine and no size of /dev/sdb; the address and the size here are examples.
 */
const machines = Topology.parse({
  domain: 'example.org',
  networks: [
    { name: 'lan', purpose: 'the office, behind a DSL router', cidr: '192.168.0.0/24' },
    { name: 'crossover', purpose: 'a cable between the servers', cidr: '192.168.1.0/24' },
  ],
  nodes: [
    serverWithCable('hauptserver', '192.168.0.11/24', '192.168.1.11/24'),
    serverWithCable('ausfallserver', '192.168.0.12/24', '192.168.1.12/24'),
  ].map((server) => ({ ...server, disks: [{ name: 'data', sizeMib: 20_480 }] })),
  serviceAddresses: [{ address: '192.168.0.20/24', network: 'lan' }],
});

export const article: Article = {
  title: 'Redundante Servervirtualisierung (Redundant server virtualisation)',
  author: 'not named; a project at the company Sylphen',
  date: 'undated; its listing is from 19 June 2009',
  language: 'de',
  platform: debianLenny,
  topology: () => machines,
  // The article names no virtual machine, so this address is an example.
  service: { address: '192.168.0.20', network: 'lan' },
  preferred: 'hauptserver',
};

/** Section titles of the article, as it prints them. */
export const section = {
  project: 'Projektbeschreibung',
  approaches: 'Lösungsansätze',
  system: 'Grundsystem',
  drbd: 'DRBD',
  heartbeat: 'Heartbeat',
  vmware: 'VMware',
  trouble: 'Fehlervermeidung und -behebung',
} as const;
