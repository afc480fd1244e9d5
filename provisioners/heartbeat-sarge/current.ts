import { clientsOf, serversOf } from '../../lab/machines/topology.ts';
import type { PlanSection } from '../../lab/plans/plan.ts';
import type { Secrets, Settings } from '../../lab/stack.ts';
import { numberSetting, textSetting } from '../../lab/stack/settings.ts';
import type { PlanContent } from '../model/plan.ts';
import { drbdResourceStep, firstStart } from '../parts/cluster/drbd-steps.ts';
import { metaDiskMib } from '../parts/cluster/drbd.ts';
import { dataDisk, loopDiskSteps } from '../parts/cluster/loop-disk.ts';
import { timeSection } from '../parts/guest/clock.ts';
import { hostsFile } from '../parts/guest/hosts.ts';
import { file, packages, run, wait } from '../parts/guest/steps.ts';
import { systemTitle } from '../parts/guest/system.ts';
import { hasSerialLine } from '../parts/heartbeat/heartbeat-media.ts';
import { seeEachOther } from '../parts/heartbeat/heartbeat-steps.ts';
import { heartbeatSteps } from '../parts/heartbeat/nfs-howto.ts';
import { dopdFencing, haltWithoutData } from '../parts/heartbeat/safeguards.ts';
import { nfsFstabLine, nfsMountOptions } from '../parts/nfs/nfs-client.ts';
import { unusedNfsUnits } from '../parts/nfs/nfs-server.ts';
import { nfsServerSteps, nfsServesSteps, nfsStateSteps } from '../parts/nfs/nfs-steps.ts';
import { section } from './article.ts';
import { layout, topology } from './layout.ts';

const machines = topology();
const all = machines.nodes.map((node) => node.name);
const servers = serversOf(machines).map((node) => node.name);
const clients = clientsOf(machines).map((node) => node.name);
const [first = '', second = ''] = servers;
const { mountPoint, resource } = layout;

/** The article's architecture on a current system. */
export function currentPlan(settings: Settings, secrets: Secrets): PlanContent {
  return {
    title: `A highly available NFS server with DRBD and heartbeat, on ${systemTitle(settings)}`,
    introduction: [
      'DRBD mirrors a disk between two servers. heartbeat starts the NFS server and the service address on one of them. The ' +
        'sections follow the article.',
      `The host names and the addresses on ${layout.nic} are already set.` +
        (hasSerialLine(settings)
          ? ' A null-modem cable connects the second serial ports of the servers.'
          : ''),
      'Differences from the article: ext4 instead of ext3, loop devices instead of partitions, no initial sync, our own ' +
        'resource script for the NFS server, and hard NFSv3 mounts over TCP instead of the defaults.',
    ],
    sections: [
      setup(),
      disks(settings),
      timeSection(machines, layout.haLog, section.time),
      {
        title: 'NFS server',
        articleSection: section.nfs,
        text: 'Both servers have the same configuration. heartbeat starts the NFS server on one of them.',
        steps: nfsServerSteps(
          servers,
          layout.exported,
          {
            domain: machines.domain,
            leaseTime: numberSetting(settings, 'nfs.leaseTime'),
            graceTime: numberSetting(settings, 'nfs.graceTime'),
          },
          unusedNfsUnits(settings),
        ),
      },
      {
        title: 'DRBD',
        articleSection: section.drbdInstall,
        text: 'The kernel already has the module of DRBD 8.4, in which some options of DRBD 0.7 have new names and places.',
        steps: [
          packages(servers, ['drbd-utils']),
          drbdResourceStep(machines, settings, layout, {
            metaDisk: '/dev/loop1',
            ...dopdFencing(settings),
            init: { inconsistentCommand: haltWithoutData(settings) },
            activityLogExtents: 257,
          }),
        ],
      },
      {
        title: 'First start of DRBD',
        articleSection: section.drbdSetup,
        text: `${first} becomes the active server, ${second} the standby.`,
        steps: firstStart(servers, resource),
      },
      {
        title: 'State of the NFS server',
        articleSection: section.nfsState,
        text: '/var/lib/nfs records mounts and locks. It is kept on the replicated device, so that it moves with the service.',
        steps: nfsStateSteps(servers, layout),
      },
      heartbeat(settings, secrets),
      {
        title: 'Check the cluster',
        articleSection: section.tests,
        text: `${first} must have the service address and ${mountPoint}; ${second} must have neither.`,
        steps: [...seeEachOther(servers), ...nfsServesSteps(servers, layout)],
      },
      client(settings),
    ],
  };
}

function setup(): PlanSection {
  return {
    title: 'Machines',
    articleSection: section.setup,
    text: `${servers.join(' and ')} are the servers, ${clients.join(' and ')} the clients. The active server has the service address, ${layout.service}.`,
    steps: [
      file(all, '/etc/hosts', hostsFile(machines, 'cluster', [{ name: 'nfs', address: layout.service }]), {
        why: 'The server refuses a mount if the name and the address of the client do not match (section 10 of the article).',
      }),
    ],
  };
}

function disks(settings: Settings): PlanSection {
  const data = dataDisk(settings, layout.dataImage);
  const meta = { device: '/dev/loop1', image: layout.metaImage, sizeMib: metaDiskMib(data.sizeMib) };
  return {
    title: 'Disks of the servers',
    articleSection: section.base,
    text: 'Files behind loop devices replace the two partitions of the article, one for the data and one for the meta-data of DRBD.',
    steps: loopDiskSteps(servers, [data, meta]),
  };
}

function heartbeat(settings: Settings, secrets: Secrets): PlanSection {
  const serial = hasSerialLine(settings);
  return {
    title: 'heartbeat',
    articleSection: section.heartbeat,
    text: `Both servers have the same files. heartbeat uses ${layout.nic}${serial ? ' and the serial line' : ''}.`,
    steps: heartbeatSteps(machines, layout, settings, secrets),
  };
}

function client(settings: Settings): PlanSection {
  const options = nfsMountOptions(
    textSetting(settings, 'nfs.version'),
    textSetting(settings, 'nfs.mountOptions'),
  );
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
        [
          `mkdir -p ${folder}`,
          `sed -i '\\# ${folder} nfs #d' /etc/fstab`,
          `echo '${nfsFstabLine(source, folder, options)}' >> /etc/fstab`,
        ],
        { why: 'With noauto, a client can boot while the service is down.' },
      ),
      run(clients, 'Mount the export', [`mountpoint -q ${folder} || mount ${folder}`], {
        timeoutMs: 180_000,
      }),
      wait(
        clients,
        'the mount to respond',
        `ls -d ${folder}/${layout.recordsFolder} && grep ' ${folder} nfs' /proc/mounts`,
      ),
    ],
  };
}
