import { clientsOf, serversOf } from '../../lab/machines/topology.ts';
import type { PlanSection } from '../../lab/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import { textSetting } from '../../lab/stack/settings.ts';
import type { PlanContent } from '../model/plan.ts';
import { drbdResourceStep, firstStart } from '../parts/cluster/drbd-steps.ts';
import { dataDisk, loopDiskSteps } from '../parts/cluster/loop-disk.ts';
import { timeSection } from '../parts/guest/clock.ts';
import { hostsFile } from '../parts/guest/hosts.ts';
import { file, packages, run, wait } from '../parts/guest/steps.ts';
import { systemTitle } from '../parts/guest/system.ts';
import { nfsMountOptions, nfsTimes } from '../parts/nfs/nfs-client.ts';
import { nfs4ServerSteps } from '../parts/nfs/nfs-v4-server.ts';
import { drbdFencing, fences } from '../parts/pacemaker/fencing.ts';
import { connectionsListedStep } from '../parts/pacemaker/portblock-agent.ts';
import { clusterSections } from './current-cluster.ts';
import { layout, machines } from './layout.ts';

const all = machines.nodes.map((node) => node.name);
const servers = serversOf(machines).map((node) => node.name);
const clients = clientsOf(machines).map((node) => node.name);
const first = layout.preferred;

export function currentPlan(settings: Settings): PlanContent {
  return {
    title: `A highly available NFS server with fencing, on ${systemTitle(settings)}`,
    introduction: [
      'DRBD mirrors a disk between two servers. Pacemaker and Corosync start the NFS server and the service address on one of ' +
        'them. Clients keep their locks when the service moves.',
      fences(settings)
        ? 'The host fences a lost server by switching it off and on again. On hardware, use a fence agent for your power switch or ' +
          'management card instead of fence_lab.'
        : 'There is no fencing: when the servers lose each other, both become active.',
      'This setup follows no article, but the guides of LINBIT, SUSE and Red Hat.',
    ],
    sections: [
      {
        title: 'Machines',
        text: `${servers.join(' and ')} are the servers, ${clients.join(' and ')} the clients. The active server has the service address, ${layout.service}, called ${layout.serviceName}. A cable between the servers carries the replication.`,
        steps: [
          file(
            all,
            '/etc/hosts',
            hostsFile(machines, 'cluster', [{ name: layout.serviceName, address: layout.service }]),
          ),
        ],
      },
      timeSection(machines, layout.clusterLog),
      nfsSection(settings),
      drbdSection(settings),
      ...clusterSections(settings),
      clientsSection(settings),
    ],
  };
}

function nfsSection(settings: Settings): PlanSection {
  return {
    title: 'NFS server',
    text: 'Only NFSv4.2, which needs no other daemons for locks and mounts. Pacemaker starts it on the active server.',
    steps: [
      packages(servers, ['nfs-kernel-server', 'nfs-common']),
      ...nfs4ServerSteps(servers, settings, {
        scope: `nfs.${machines.domain}`,
        clientsDirectory: layout.clientsDirectory,
        state: nfsTimes(settings),
      }),
    ],
  };
}

function drbdSection(settings: Settings): PlanSection {
  const { device, exported, mountPoint, recordsFolder, resource } = layout;
  return {
    title: 'DRBD',
    text: 'DRBD replicates a file behind a loop device over the cable. It is set up here once; from then on Pacemaker starts it.',
    steps: [
      packages(servers, ['drbd-utils']),
      ...loopDiskSteps(servers, [dataDisk(settings, layout.dataImage)], ['pacemaker.service']),
      drbdResourceStep(machines, settings, layout, {
        network: 'crossover',
        fencing: drbdFencing(settings),
      }),
      ...firstStart(servers, resource),
      run(servers, `Create ${mountPoint}`, [`mkdir -p ${mountPoint}`]),
      run([first], 'Create the folders of the service', [
        `mount -t ext4 ${device} ${mountPoint}`,
        `mkdir -p ${exported}/${recordsFolder} ${layout.clientsDirectory} ${layout.connectionsDirectory}`,
        `umount ${mountPoint}`,
        `drbdadm secondary ${resource}`,
      ]),
      run(servers, 'Stop DRBD', [`drbdadm down ${resource}`], { why: 'Pacemaker will start it.' }),
    ],
  };
}

/** Returns the command that mounts the export on a client, unless it is mounted. */
export function clientMountCommand(settings: Settings): string {
  const { clientMountPoint, exported, serviceName } = layout;
  const options = nfsMountOptions('4.2', textSetting(settings, 'nfs.mountOptions'));
  return `mountpoint -q ${clientMountPoint} || mount -t nfs ${serviceName}:${exported} ${clientMountPoint} -o ${options}`;
}

function clientsSection(settings: Settings): PlanSection {
  const mountPoint = layout.clientMountPoint;
  return {
    title: 'Clients',
    text: 'With a hard mount, a program waits until the service is back, and sees no error.',
    steps: [
      packages(clients, ['nfs-common']),
      run(clients, 'Mount the export', [clientMountCommand(settings)], { timeoutMs: 180_000 }),
      wait(
        clients,
        'the mount to respond',
        `ls -d ${mountPoint}/${layout.recordsFolder} && grep ' ${mountPoint} nfs' /proc/mounts`,
      ),
      connectionsListedStep(layout.preferred, clients, layout),
    ],
  };
}
