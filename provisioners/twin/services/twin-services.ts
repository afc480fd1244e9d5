import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import type { Settings } from '../../../lab/stack.ts';
import type { Client } from '../basics/client.ts';
import type { Layout } from '../layout/layout.ts';
import { databaseClientSetup } from './database-clients.ts';
import { prepareDatabase } from './database-servers.ts';
import { iscsiClientSetup, prepareIscsi } from './iscsi.ts';
import type { KnownService } from '../basics/known-service.ts';
import { nfsClientSetup, prepareNfs } from './nfs.ts';
import { webClientSetup } from './request-clients.ts';
import { sambaClientSetup } from './samba.ts';
import type { ClientSetup, Preparation } from './service.ts';

interface RunnableService extends KnownService {
  /** Is called for every twin, because a cluster may run a service that no client uses. */
  prepare?(layout: Layout, settings: Settings): Preparation | undefined;
  /** @param resource the resource that serves the clients */
  clientSetup(layout: Layout, clients: Client[], resource: Resource): ClientSetup;
}

/**
 * The services that a twin runs for real. If a group has several, its clients use the first.
 * `npm run test:twins` starts each unit and agent, and a unit test fails if its clusters lack one.
 */
export const twinServices: readonly RunnableService[] = [
  {
    protocol: 'nfs',
    programs: {
      nfs: {
        phase: 'serve',
        unit: 'nfs-server',
        initScript: 'nfs-kernel-server',
        ocfAgent: 'ocf:heartbeat:nfsserver',
        siteSpecificParams: /^nfs_init_script$/,
        processes: ['nfsd', 'rpc.mountd', 'rpc.statd', 'rpcbind', 'nfs-kernel-server', 'nfs-mountd'],
        ports: ['111', '2049'],
      },
      export: { phase: 'export', ocfAgent: 'ocf:heartbeat:exportfs' },
    },
    prepare: prepareNfs,
    clientSetup: nfsClientSetup,
  },
  {
    protocol: 'iscsi',
    programs: {
      target: {
        phase: 'serve',
        unit: 'tgt',
        initScript: 'tgt',
        ocfAgent: 'ocf:heartbeat:iSCSITarget',
        siteSpecificParams: /^(?:allowed_initiators|incoming_\w+)$/,
        processes: ['tgtd'],
        ports: ['3260'],
      },
      lun: {
        phase: 'lun',
        ocfAgent: 'ocf:heartbeat:iSCSILogicalUnit',
        siteSpecificParams: /^allowed_initiators$/,
      },
    },
    prepare: prepareIscsi,
    clientSetup: iscsiClientSetup,
  },
  {
    protocol: 'smb',
    programs: { samba: { phase: 'serve', unit: 'smbd', processes: ['smbd'], ports: ['445'] } },
    clientSetup: sambaClientSetup,
  },
  {
    protocol: 'mariadb',
    programs: {
      mariadb: {
        phase: 'database',
        unit: 'mariadb',
        initScript: 'mariadb',
        ocfAgent: 'ocf:heartbeat:mysql',
        siteSpecificParams: /^(?:binary|client_binary|config|log|pid|socket|user|group|test_\w+)$/,
        processes: ['mariadbd', 'mariadb'],
        ports: ['3306'],
      },
    },
    prepare: (layout) => prepareDatabase(layout, 'mariadb'),
    clientSetup: databaseClientSetup,
  },
  {
    protocol: 'postgresql',
    programs: {
      postgresql: {
        phase: 'database',
        unit: 'lab-postgresql',
        ocfAgent: 'ocf:heartbeat:pgsql',
        siteSpecificParams: /^(?:pgctl|psql|pglibs|config|logfile|socketdir|pgdba|pgdb|monitor_\w+)$/,
        processes: ['postgres'],
        ports: ['5432'],
      },
    },
    prepare: (layout) => prepareDatabase(layout, 'postgresql'),
    clientSetup: databaseClientSetup,
  },
  {
    protocol: 'http',
    programs: {
      apache: {
        phase: 'serve',
        unit: 'apache2',
        initScript: 'apache2',
        ocfAgent: 'ocf:heartbeat:apache',
        siteSpecificParams: /^(?:configfile|httpd|envfiles|statusurl|test\w+|client|port)$/,
        processes: ['apache2'],
        ports: ['80'],
      },
      nginx: {
        phase: 'serve',
        unit: 'nginx',
        initScript: 'nginx',
        ocfAgent: 'ocf:heartbeat:nginx',
        siteSpecificParams: /^(?:configfile|httpd|status10\w+|test\w+|port)$/,
        processes: ['nginx'],
        ports: ['80'],
      },
    },
    clientSetup: webClientSetup,
  },
];
