import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import type { PlanContent } from '../model/plan.ts';
import { drbdResourceStep, firstStart, whileMounted } from '../parts/cluster/drbd-steps.ts';
import { dataDisk, loopDiskSteps } from '../parts/cluster/loop-disk.ts';
import { clients, first, hostsStep, servers } from '../parts/cluster/machines.ts';
import { timeSection } from '../parts/guest/clock.ts';
import { file, packages, run, wait } from '../parts/guest/steps.ts';
import { systemTitle } from '../parts/guest/system.ts';
import { mountSteps, nfsTimes } from '../parts/nfs/nfs-client.ts';
import { nfs4ServerSteps } from '../parts/nfs/nfs-server.ts';
import { drbdFencing, fenceAgentSteps, fences } from '../parts/pacemaker/fencing.ts';
import { corosyncSteps, mountCommand, startServiceSteps } from '../parts/pacemaker/nfs-cluster.ts';
import { idleCommand } from '../parts/pacemaker/pacemaker-steps.ts';
import { connectionsListedStep, portblockStep } from '../parts/pacemaker/portblock-agent.ts';
import { layout, machines } from './layout.ts';
import { cibOf } from './resources.ts';
import { bootDelayOf } from './settings.ts';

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
        steps: [hostsStep(machines, [{ name: layout.serviceName, address: layout.service }])],
      },
      timeSection(machines, layout.clusterLog),
      nfsSection(settings),
      drbdSection(settings),
      corosync(settings),
      agents(settings),
      pacemaker(settings),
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
      ...nfs4ServerSteps(settings, nfsTimes(settings), layout.clientsDirectory),
    ],
  };
}

function drbdSection(settings: Settings): PlanSection {
  const { exported, mountPoint, recordsFolder, resource } = layout;
  return {
    title: 'DRBD',
    text: 'DRBD replicates a file behind a loop device over the cable. It is set up here once; from then on Pacemaker starts it.',
    steps: [
      packages(servers, ['drbd-utils']),
      ...loopDiskSteps([dataDisk(settings, layout.dataImage)], ['pacemaker.service']),
      drbdResourceStep(machines, settings, layout, {
        network: 'crossover',
        fencing: drbdFencing(settings),
      }),
      ...firstStart(resource),
      run(servers, `Create ${mountPoint}`, [`mkdir -p ${mountPoint}`]),
      run(
        [first],
        'Create the folders of the service',
        whileMounted(layout, 'ext4', [
          `mkdir -p ${exported}/${recordsFolder} ${layout.clientsDirectory} ${layout.connectionsDirectory}`,
        ]),
      ),
      run(servers, 'Stop DRBD', [`drbdadm down ${resource}`], { why: 'Pacemaker will start it.' }),
    ],
  };
}

function corosync(settings: Settings): PlanSection {
  return {
    title: 'Corosync',
    text: 'The servers hear each other over both networks, so the failure of one network is not the loss of a server. Pacemaker also starts Corosync.',
    steps: [
      packages(servers, ['pacemaker', 'pacemaker-cli-utils', 'corosync', 'resource-agents', 'iptables']),
      ...corosyncSteps(machines, settings, {
        logFile: layout.corosyncLog,
        atBoot: true,
        bootDelaySeconds: bootDelayOf(settings),
      }),
    ],
  };
}

function agents(settings: Settings): PlanSection {
  return {
    title: 'Agents',
    text: fences(settings)
      ? 'Before a server takes over, the host switches the lost server off and on, so that it can no longer write. Each server reaches the host through a port that needs no network.'
      : 'There is no fence agent.',
    steps: [portblockStep(servers), ...(fences(settings) ? fenceAgentSteps(servers) : [])],
  };
}

function pacemaker(settings: Settings): PlanSection {
  const { cib, device, exported, mountPoint } = layout;
  return {
    title: 'Pacemaker',
    text: 'One file contains all properties, resources and constraints. They are loaded together, so nothing starts before its constraints are known.',
    steps: [
      file([first], cib, cibOf(settings)),
      ...startServiceSteps(settings, {
        exported,
        afterwards: 'From now on, the service stays where it is.',
        mount: `${device} ${mountPoint}`,
      }),
      wait([first], 'Pacemaker to be idle', idleCommand),
    ],
  };
}

function clientsSection(settings: Settings): PlanSection {
  return {
    title: 'Clients',
    text: 'With a hard mount, a program waits until the service is back, and sees no error.',
    steps: [
      packages(clients, ['nfs-common']),
      ...mountSteps(layout, mountCommand(layout.exported, '4.2', settings)),
      connectionsListedStep(layout),
    ],
  };
}
