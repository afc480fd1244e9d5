import { clientsOf, serversOf } from '../../lab/machines/topology.ts';
import type { PlanSection } from '../../lab/plans/plan.ts';
import type { Secrets, Settings } from '../../lab/stack.ts';
import { flagSetting, numberSetting } from '../../lab/stack/settings.ts';
import type { PlanContent } from '../model/plan.ts';
import { drbdResourceStep, firstStart } from '../parts/cluster/drbd-steps.ts';
import { metaDiskMib } from '../parts/cluster/drbd.ts';
import { loopDiskService, loopDiskSteps } from '../parts/cluster/loop-disk.ts';
import { firstExtentMib, volumeSteps } from '../parts/cluster/lvm.ts';
import { bondSteps } from '../parts/guest/bonding.ts';
import { timeSection } from '../parts/guest/clock.ts';
import { hostsFile } from '../parts/guest/hosts.ts';
import { mysqlSteps } from '../parts/guest/mysql.ts';
import { file, packages, run, wait } from '../parts/guest/steps.ts';
import { systemTitle } from '../parts/guest/system.ts';
import { seeEachOther } from '../parts/heartbeat/heartbeat-steps.ts';
import { heartbeatSteps } from '../parts/heartbeat/nfs-howto.ts';
import { dopdFencing, haltWithoutData } from '../parts/heartbeat/safeguards.ts';
import { targetConf, targetDropIn, targetResourceScript } from '../parts/iscsi/iscsi-target.ts';
import { unusedNfsUnits } from '../parts/nfs/nfs-server.ts';
import { nfsServerSteps, nfsServesSteps, nfsStateSteps } from '../parts/nfs/nfs-steps.ts';
import { section } from './article.ts';
import { clientSections } from './current-clients.ts';
import { layout, lowerDevice, lunFiles, topology } from './layout.ts';
import { bondOptions, mysqlOptions, targetOf } from './settings.ts';

const machines = topology();
const all = machines.nodes.map((node) => node.name);
const servers = serversOf(machines).map((node) => node.name);
const clients = clientsOf(machines).map((node) => node.name);
const [first = '', second = ''] = servers;
const { mountPoint, nic, resource } = layout;

/** The article's architecture on a current system. */
export function currentPlan(settings: Settings, secrets: Secrets): PlanContent {
  return {
    title: `Highly available NFS and iSCSI on DRBD over LVM, with heartbeat and bonded cards, on ${systemTitle(settings)}`,
    introduction: [
      'DRBD mirrors a logical volume between two servers. heartbeat starts the service address, an NFS server and an iSCSI target on ' +
        'one of them. The sections follow the article, except that bonding comes first, because everything else uses the bond.',
      'The article prepares the servers for openQRM, which is no longer packaged. This plan includes the preparations, such as MySQL, ' +
        'but not openQRM.',
      'Differences from the article: the iSCSI target moves with the service (iscsi.ha=off restores the original); tgt instead of the ' +
        'iSCSI Enterprise Target, which Debian no longer packages; ext4 instead of ext3; loop devices below LVM; no initial sync.',
    ],
    sections: [
      bonding(settings),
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
            leaseTime: 90,
            graceTime: 90,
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
            disk: lowerDevice,
            metaDisk: '/dev/loop1',
            init: { inconsistentCommand: haltWithoutData(settings) },
            activityLogExtents: 257,
            ...dopdFencing(settings),
          }),
        ],
      },
      replicatedDevice(settings),
      {
        title: 'MySQL',
        articleSection: section.mysql,
        text: 'openQRM needs it. As in the article, each server has its own database outside the cluster. root logs in through the socket and has no password.',
        steps: mysqlSteps(servers, mysqlOptions(settings)),
      },
      target(settings),
      heartbeat(settings, secrets),
      {
        title: 'Check the cluster',
        articleSection: section.tests,
        text: `${first} must have the service address and ${mountPoint}; ${second} must have neither.`,
        steps: [
          ...seeEachOther(servers),
          ...nfsServesSteps(
            servers,
            layout,
            flagSetting(settings, 'iscsi.ha') ? ['/etc/ha.d/resource.d/iscsi-target status'] : [],
          ),
        ],
      },
      ...clientSections(settings),
    ],
  };
}

function bonding(settings: Settings): PlanSection {
  return {
    title: 'Network cards of the servers',
    articleSection: section.bonding,
    text: `${servers.join(' and ')} are the servers, ${clients.join(' and ')} the clients. The active server has the service address, ${layout.service}. The switch does not aggregate ports: it sends frames for a bond to the port from which the bond last sent one.`,
    steps: [
      ...bondSteps(serversOf(machines), bondOptions(settings)),
      file(all, '/etc/hosts', hostsFile(machines, 'cluster', [{ name: 'nfs', address: layout.service }])),
      wait(
        servers,
        'all cards of the bond to be up',
        `cat /proc/net/bonding/${nic}; [ "$(grep -c '^MII Status: up$' /proc/net/bonding/${nic})" = 4 ]`,
        { why: 'The status appears four times: for the bond itself and for three cards.' },
      ),
    ],
  };
}

function disks(settings: Settings): PlanSection {
  const sizeMib = numberSetting(settings, 'drbd.size');
  const { volume } = layout;
  const cluster = ['drbd.service', 'heartbeat.service'];
  const images = [
    {
      device: volume.physicalVolume,
      image: layout.dataImage,
      sizeMib: firstExtentMib + sizeMib + layout.spareMib,
    },
    { device: '/dev/loop1', image: layout.metaImage, sizeMib: metaDiskMib(sizeMib) },
  ];
  return {
    title: 'Disks and volumes of the servers',
    articleSection: section.base,
    text: 'Files behind loop devices replace the two partitions of the article, one for LVM and one for the meta-data of DRBD.',
    steps: [
      ...loopDiskSteps(servers, images, ['lab-volume-group.service', ...cluster]),
      packages(servers, ['lvm2']),
      ...volumeSteps(servers, { ...volume, after: loopDiskService, before: cluster }, sizeMib),
    ],
  };
}

function replicatedDevice(settings: Settings): PlanSection {
  const ha = flagSetting(settings, 'iscsi.ha');
  return {
    title: 'First start of DRBD, and content of its device',
    articleSection: section.drbdSetup,
    text: '/var/lib/nfs records mounts and locks. It is kept on the replicated device, so that it moves with the service.',
    steps: [
      ...firstStart(servers, resource),
      ...nfsStateSteps(servers, layout, {
        ...(ha ? { title: 'Create the export and the LUNs, and move /var/lib/nfs' } : {}),
        commands: ha ? createLuns(settings) : [],
        timeoutMs: 300_000,
      }),
    ],
  };
}

/** Writes the files in full: a later write to a LUN then changes nothing but its own blocks. */
function createLuns(settings: Settings): string[] {
  const files = lunFiles(flagSetting(settings, 'iscsi.ha'));
  return [
    `mkdir -p ${files[0]?.replace(/\/[^/]*$/, '') ?? ''}`,
    ...files.map(
      (path) =>
        `dd if=/dev/zero of=${path} bs=1M count=${numberSetting(settings, 'iscsi.lunSize')} conv=fsync status=none`,
    ),
  ];
}

function target(settings: Settings): PlanSection {
  const ha = flagSetting(settings, 'iscsi.ha');
  const where = ha ? servers : [first];
  return {
    title: 'iSCSI target',
    articleSection: section.target,
    text:
      (ha
        ? 'In the article the target does not fail over. Here its files are on the replicated device, and heartbeat starts it.'
        : `As in the article, the target runs on ${first} only, with files on its own disk, and does not fail over.`) +
      ' tgt reserves LUN 0, so LUNs 0 to 2 of the article are LUNs 1 to 3.',
    steps: [
      packages(where, ['tgt']),
      file(where, '/etc/tgt/conf.d/lab.conf', targetConf(targetOf(settings)), {
        why: 'Without write-cache off, a failover could lose writes that were already confirmed.',
      }),
      ...(ha
        ? [
            run(servers, 'Stop the target, and do not start it at boot', [
              '! systemctl is-enabled --quiet tgt.service || systemctl disable --no-reload tgt.service',
              'systemctl stop tgt.service',
            ]),
            file(servers, '/etc/systemd/system/tgt.service.d/lab.conf', targetDropIn(layout.service), {
              why: 'The packaged service accepts connections before it has LUNs, which costs a client its whole login timeout. It also fails to stop while sessions are ending, until systemd kills it.',
            }),
            run(servers, 'Reload systemd', ['systemctl daemon-reload']),
            file(servers, '/etc/ha.d/resource.d/iscsi-target', targetResourceScript(), {
              mode: 0o755,
              why: 'heartbeat expects the status "running" or "stopped", which systemctl does not print.',
            }),
          ]
        : [
            run([first], 'Create the files of the LUNs', createLuns(settings)),
            run([first], 'Start the target, now and at every boot', [
              'systemctl enable --no-reload tgt.service',
              'systemctl restart tgt.service',
            ]),
          ]),
    ],
  };
}

function heartbeat(settings: Settings, secrets: Secrets): PlanSection {
  const further = flagSetting(settings, 'iscsi.ha') ? ['iscsi-target'] : [];
  return {
    title: 'heartbeat',
    articleSection: section.heartbeat,
    text: 'Both servers have the same files.',
    steps: heartbeatSteps(machines, layout, settings, secrets, further),
  };
}
