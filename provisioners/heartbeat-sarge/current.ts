import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import type { Secrets, Settings } from '../../lab/stack.ts';
import { textSetting } from '../../lab/stack/settings.ts';
import type { PlanContent } from '../model/plan.ts';
import { firstStart } from '../parts/cluster/drbd-steps.ts';
import { dataDisk, loopDiskSteps } from '../parts/cluster/loop-disk.ts';
import { clients, first, hostsStep, second, servers } from '../parts/cluster/machines.ts';
import { timeSection } from '../parts/guest/clock.ts';
import { fstabCommands, packages, run } from '../parts/guest/steps.ts';
import { systemTitle } from '../parts/guest/system.ts';
import { hasSerialLine } from '../parts/heartbeat/heartbeat-media.ts';
import * as howto from '../parts/heartbeat/nfs-howto.ts';
import { mountSteps, nfsMountOptions, nfsTimes } from '../parts/nfs/nfs-client.ts';
import { section } from './article.ts';
import { layout, topology } from './layout.ts';

const machines = topology();

/** Returns the plan that builds the cluster from the how-to article (see article.ts) on today's Debian. */
export function currentPlan(settings: Settings, secrets: Secrets): PlanContent {
  const serial = hasSerialLine(settings);
  return {
    title: `A highly available NFS server with DRBD and heartbeat, on ${systemTitle(settings)}`,
    introduction: [
      'DRBD mirrors a disk between two servers. heartbeat starts the NFS server and the service address on one of them. The ' +
        'sections follow the article.',
      `The host names and the addresses on ${layout.nic} are already set.` +
        (serial ? ' A null-modem cable connects the second serial ports of the servers.' : ''),
      'Differences from the article: ext4 instead of ext3, loop devices instead of partitions, no initial sync, our own ' +
        'resource script for the NFS server, and hard NFSv3 mounts over TCP instead of the defaults.',
    ],
    sections: [
      {
        title: 'Machines',
        articleSection: section.setup,
        text: `${servers.join(' and ')} are the servers, ${clients.join(' and ')} the clients. The active server has the service address, ${layout.service}.`,
        steps: [
          hostsStep(machines, [{ name: 'nfs', address: layout.service }], {
            why: 'The server refuses a mount if the name and the address of the client do not match (section 10 of the article).',
          }),
        ],
      },
      disks(settings),
      timeSection(machines, layout.haLog, section.time),
      howto.nfsServerSection(section.nfs, settings, nfsTimes(settings)),
      howto.drbdSection(section.drbdInstall, machines, settings),
      {
        title: 'First start of DRBD',
        articleSection: section.drbdSetup,
        text: `${first} becomes the active server, ${second} the standby.`,
        steps: firstStart(layout.resource),
      },
      {
        title: 'State of the NFS server',
        articleSection: section.nfsState,
        text: howto.nfsStateText,
        steps: howto.nfsStateSteps(),
      },
      {
        title: 'heartbeat',
        articleSection: section.heartbeat,
        text: `Both servers have the same files. heartbeat uses ${layout.nic}${serial ? ' and the serial line' : ''}.`,
        steps: howto.heartbeatSteps(machines, layout.nic, settings, secrets),
      },
      howto.checkSection(section.tests, layout.nic),
      client(settings),
    ],
  };
}

function disks(settings: Settings): PlanSection {
  const data = dataDisk(settings, layout.dataImage);
  return {
    title: 'Disks of the servers',
    articleSection: section.base,
    text: 'Files behind loop devices replace the two partitions of the article, one for the data and one for the meta-data of DRBD.',
    steps: loopDiskSteps([data, howto.metaDisk(data.sizeMib)]),
  };
}

function client(settings: Settings): PlanSection {
  const version = textSetting(settings, 'nfs.version');
  const options = nfsMountOptions(version, textSetting(settings, 'nfs.mountOptions'));
  const source = `${layout.service}:${layout.exported}`;
  const folder = layout.clientMountPoint;
  return {
    title: 'Clients',
    articleSection: section.client,
    text: 'The article mounts with default options. Here they are explicit: a hard mount waits for the server and reports no errors.',
    steps: [
      packages(clients, ['nfs-common']),
      run(
        clients,
        `Create ${folder} and add it to /etc/fstab`,
        fstabCommands(source, folder, 'nfs', options),
        {
          why: 'With noauto, a client can boot while the service is down.',
        },
      ),
      ...mountSteps(layout, `mountpoint -q ${folder} || mount ${folder}`),
    ],
  };
}
