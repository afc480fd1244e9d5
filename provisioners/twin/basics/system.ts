import type { SystemName } from '../../../lab/own-cluster/twin-options.ts';
import type { Software } from '../../../lab/own-cluster/versions.ts';
import { newerTwinSystem, twinSystem, type TwinSystem } from '../../../lab/machines/platforms/twin-system.ts';

/** A release of Debian on which twins run. */
export interface System {
  release: 12 | 13;
  platform: TwinSystem;
  versions: Readonly<Record<Software, string>>;
  databases: { mariadb: string; postgresql: string };
}

export const systems: Readonly<Record<SystemName, System>> = {
  'debian-12': {
    release: 12,
    platform: twinSystem,
    versions: {
      system: 'Debian GNU/Linux 12 (bookworm)',
      DRBD: '8.4.11',
      'drbd-utils': '9.22.0',
      Pacemaker: '2.1.5',
      Corosync: '3.1.7',
      heartbeat: '3.0.6',
      keepalived: '2.2.7',
      'resource-agents': '4.12.0',
      'nfs-utils': '2.6.2',
    },
    databases: { mariadb: '10.11', postgresql: '15' },
  },
  'debian-13': {
    release: 13,
    platform: newerTwinSystem,
    versions: {
      system: 'Debian GNU/Linux 13 (trixie)',
      DRBD: '8.4.11',
      'drbd-utils': '9.22.0',
      Pacemaker: '3.0.0',
      Corosync: '3.1.9',
      heartbeat: '3.0.6',
      keepalived: '2.3.3',
      'resource-agents': '4.16.0',
      'nfs-utils': '2.8.3',
    },
    databases: { mariadb: '11.8', postgresql: '17' },
  },
};
