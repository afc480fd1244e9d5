import type { Topology } from '../../lab/machines/topology.ts';
import { common, fourMachines } from '../parts/cluster/machines.ts';
import type { WebService } from '../parts/web/web-clients.ts';

const base = fourMachines('the clients of Apache, and mail', {
  cidr: '10.0.0.0/30',
  addresses: ['10.0.0.1/30', '10.0.0.2/30'],
});
const current: Topology = {
  ...base,
  serviceAddresses: [...base.serviceAddresses, { address: '192.168.33.100/24', network: 'cluster' }],
  serialLines: [{ between: ['nfs01', 'nfs02'] }],
};

export const topology = (): Topology => current;

/** Names and paths of the current edition. */
export const layout = {
  ...common,
  resource: 'repl',
  drbdPort: 7788,
  dataImage: '/var/lib/lab/drbd-repl.img',
  mountPoint: '/mnt/repl',
  snapshotMountOptions: '-t ext4',
  documentRoot: '/mnt/repl/www',
  /** The URL path of the folder that accepts uploads. */
  uploads: '/lab',
  secondService: '192.168.33.100',
  port: 80,
  crossoverNic: 'eth2',
  /** The baud rate that the article uses for the serial line. */
  baud: 9600,
  haLog: '/var/log/ha.log',
  mailLog: '/var/log/mail.log',
  /** The host, the user and the mailbox that receive the alerts of heartbeat. */
  mailHost: 'sv01',
  mailUser: 'admin',
  mailbox: '/var/mail/admin',
} as const;

export const serviceAddresses = [layout.service, layout.secondService] as const;

export const web: WebService = { addresses: serviceAddresses, port: layout.port, uploads: layout.uploads };
