import { Topology } from '../../lab/machines/topology.ts';
import { debianEtch } from '../../lab/machines/platforms/debian-etch.ts';
import { serverWithCable, type Article } from '../parts/period-edition.ts';

/**
 * The article's machines; it mentions no client. Its network cards eth0 and eth1 are eth1 and eth2 here,
 * because providers use eth0 themselves.
 */
const machines = Topology.parse({
  domain: 'morot.local',
  networks: [
    { name: 'lan', purpose: 'the clients', cidr: '192.168.69.0/24' },
    { name: 'crossover', purpose: 'a crossed cable between the servers', cidr: '10.0.0.0/8' },
  ],
  nodes: [
    serverWithCable('debian1', '192.168.69.14/24', '10.0.0.1/8'),
    serverWithCable('debian2', '192.168.69.15/24', '10.0.0.2/8'),
  ],
  serviceAddresses: [
    { address: '192.168.69.16/24', network: 'lan' },
    { address: '192.168.69.100/24', network: 'lan' },
  ],
  serialLines: [{ between: ['debian1', 'debian2'] }],
});

export const article: Article = {
  title: 'Serveur Linux haute disponibilité (Highly available Linux server)',
  author: 'not named; its machines are in the domain morot.local',
  date: 'undated; its listings are from 18 and 19 September 2007',
  language: 'fr',
  platform: debianEtch,
  topology: () => machines,
};

/** Section titles of the article, as it prints them, without the trailing colon. */
export const section = {
  principle: '1.1 Principe de fonctionnement',
  background: '1.2 Background technique',
  drbdInstall: '2.1 Installation des différents composants',
  drbdSetup: '2.2 Configuration de DRBD',
  drbdInit: '2.3 Initialisation des réplicas',
  drbdTest: '2.4 Validation du fonctionnement',
  heartbeat: '3.1 Installation est configuration',
  tests: '3.2 Test de fonctionnement',
  conclusion: '4. Conclusion',
} as const;
