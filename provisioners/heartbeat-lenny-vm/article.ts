import { Topology } from '../../lab/machines/topology.ts';
import { debianLenny } from '../../lab/machines/platforms/debian-lenny.ts';
import { serverWithCable, type Article } from '../parts/period-edition.ts';

/**
 * The article's machines. Their eth0 and eth1 are eth1 and eth2 here, because the provider reserves eth0. The
 * article has no clients. It gives neither the virtual machine's address nor the size of /dev/sdb, so those
 * two values are made up.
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
