import { clientsOf, serversOf } from '../../lab/machines/topology.ts';
import type { PlanSection, PlanStep } from '../../lab/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import { numberSetting, textSetting } from '../../lab/stack/settings.ts';
import type { PlanContent } from '../model/plan.ts';
import { timeSection } from '../parts/guest/clock.ts';
import { hostsFile } from '../parts/guest/hosts.ts';
import { file, packages, run, wait } from '../parts/guest/steps.ts';
import { systemTitle } from '../parts/guest/system.ts';
import { nfsMountOptions } from '../parts/nfs/nfs-client.ts';
import { unusedNfsUnits } from '../parts/nfs/nfs-server.ts';
import { nfs4ServerSteps } from '../parts/nfs/nfs-v4-server.ts';
import { fences } from '../parts/pacemaker/fencing.ts';
import { connectionsListedStep } from '../parts/pacemaker/portblock-agent.ts';
import { section } from './article.ts';
import { clusterSections } from './current-cluster.ts';
import { drbdSection } from './current-drbd.ts';
import { layout, topology } from './layout.ts';
import { hasNfsdcld, hasPortblock, nfs4State, nfsVersion } from './safeguards.ts';

const machines = topology();
const all = machines.nodes.map((node) => node.name);
const servers = serversOf(machines).map((node) => node.name);
const clients = clientsOf(machines).map((node) => node.name);

/** The article's architecture on a current system. */
export function currentPlan(settings: Settings): PlanContent {
  return {
    title: `A highly available NFS server with DRBD, Pacemaker and Corosync, on ${systemTitle(settings)}`,
    introduction: [
      'DRBD mirrors a disk between two servers. Pacemaker and Corosync start the NFS server and the service address on one of ' +
        'them. The sections follow the article.',
      'Differences from the article: Corosync 3 and Pacemaker 2.1 instead of 2 and 1.1; the configuration of Pacemaker is loaded ' +
        `from one XML file instead of pcs commands; no initial sync; the replicated disk has ${numberSetting(settings, 'drbd.size')} MiB.`,
      fences(settings)
        ? 'The host fences a lost server by switching it off and on again. The article has no fencing.'
        : 'As in the article, there is no fencing; fencing=host enables it.',
    ],
    sections: [
      {
        title: 'Machines',
        articleSection: section.machines,
        text: `${servers.join(' and ')} are the servers, ${clients.join(' and ')} the clients. The active server has the service address, ${layout.service}, called ${layout.serviceName}.`,
        steps: [
          file(
            all,
            '/etc/hosts',
            hostsFile(machines, 'cluster', [{ name: layout.serviceName, address: layout.service }]),
          ),
        ],
      },
      timeSection(machines, layout.clusterLog),
      softwareSection(settings),
      drbdSection(settings),
      ...clusterSections(settings),
      clientsSection(settings),
      {
        title: 'Failures',
        articleSection: section.failure,
        text: 'The article halts the active server while a client writes. lab scenario hard-halt does the same and measures the stall.',
        steps: [],
      },
      {
        title: 'NFS on both servers',
        articleSection: section.cloned,
        text: 'The last two variants of the article are nfsserver=cloned and nfsserver=cloned-subdir.',
        steps: [],
      },
    ],
  };
}

function softwareSection(settings: Settings): PlanSection {
  return {
    title: 'Software',
    articleSection: section.packages,
    text: 'The kernel already has the module of DRBD 8.4.',
    steps: [
      packages(servers, [
        'drbd-utils',
        'pacemaker',
        'pacemaker-cli-utils',
        'corosync',
        'resource-agents',
        'nfs-kernel-server',
        'nfs-common',
        'xfsprogs',
      ]),
      ...(hasNfsdcld(settings)
        ? nfs4ServerSteps(servers, settings, {
            scope: `nfs.${machines.domain}`,
            clientsDirectory: layout.clientsDirectory,
            state: nfs4State,
          })
        : nfsServerSteps(unusedNfsUnits(settings))),
    ],
  };
}

function nfsServerSteps(unusedUnits: readonly string[]): PlanStep[] {
  return [
    run(
      servers,
      'Stop NFS, and do not start it at boot',
      [
        [
          'systemctl disable --no-reload nfs-server.service nfs-client.target nfs-blkmap.service',
          ...unusedUnits,
        ].join(' '),
        'systemctl mask --no-reload nfsdcld.service',
        'systemctl daemon-reload',
        [
          'systemctl stop nfs-server.service nfs-client.target nfs-blkmap.service nfsdcld.service rpc-statd.service rpc-statd-notify.service',
          ...unusedUnits,
        ].join(' '),
      ],
      {
        why: 'Pacemaker starts NFS. nfsdcld serves only NFSv4 clients; it would keep a file in /var/lib/nfs open, so that the resource agent could not unmount it.',
      },
    ),
    run(servers, 'Start rpcbind, now and at every boot', ['systemctl enable --now rpcbind.service'], {
      why: 'On Debian the resource agent starts statd without the rpcbind that it needs.',
    }),
  ];
}

/** Returns the command that mounts the export on a client, unless it is mounted. */
export function clientMountCommand(settings: Settings): string {
  const { clientMountPoint, serviceName } = layout;
  const version = nfsVersion(settings);
  // With fsid=root, the export is the root of NFSv4.
  const exported = version === '3' ? layout.exported : '/';
  const options = nfsMountOptions(version, textSetting(settings, 'nfs.mountOptions'));
  return `mountpoint -q ${clientMountPoint} || mount -t nfs ${serviceName}:${exported} ${clientMountPoint} -o ${options}`;
}

function clientsSection(settings: Settings): PlanSection {
  const mountPoint = layout.clientMountPoint;
  return {
    title: 'Clients',
    articleSection: section.clients,
    text: 'The article has a soft mount: if the server does not respond in time, an operation fails with an I/O error.',
    steps: [
      packages(clients, ['nfs-common']),
      run(clients, 'Mount the export', [clientMountCommand(settings)], {
        why: 'The clients of the article fall back to NFSv3, because with fsid=root the path does not exist in NFSv4. Here the version is explicit.',
        timeoutMs: 180_000,
      }),
      wait(
        clients,
        'the mount to respond',
        `ls -d ${mountPoint}/${layout.recordsFolder} && grep ' ${mountPoint} nfs' /proc/mounts`,
      ),
      ...(hasPortblock(settings) ? [connectionsListedStep(layout.preferred, clients, layout)] : []),
    ],
  };
}
