import { serversOf } from '../../lab/machines/topology.ts';
import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import type { Secrets, Settings } from '../../lab/stack.ts';
import { flagSetting, numberSetting, textSetting } from '../../lab/stack/settings.ts';
import type { PlanContent } from '../model/plan.ts';
import { firstStart } from '../parts/cluster/drbd-steps.ts';
import { loopDiskService, loopDiskSteps } from '../parts/cluster/loop-disk.ts';
import { firstExtentMib, volumePath, volumeSteps } from '../parts/cluster/lvm.ts';
import { clients, first, hostsStep, servers } from '../parts/cluster/machines.ts';
import { bondSteps } from '../parts/guest/bonding.ts';
import { timeSection } from '../parts/guest/clock.ts';
import { mysqlSteps } from '../parts/guest/mysql.ts';
import { file, fstabCommands, packages, run, startService, wait } from '../parts/guest/steps.ts';
import { systemTitle } from '../parts/guest/system.ts';
import * as howto from '../parts/heartbeat/nfs-howto.ts';
import { awaitDisk, initiatorTimes, iscsidConf, loginCommand } from '../parts/iscsi/iscsi-initiator.ts';
import { targetConf, targetDropIn, targetResourceScript } from '../parts/iscsi/iscsi-target.ts';
import { defaultNfsTimes } from '../parts/nfs/nfs-client.ts';
import { section } from './article.ts';
import { diskOf, layout, lunFiles, lunOf, portal, topology } from './layout.ts';
import { bondOptions, targetOf } from './settings.ts';

const machines = topology();
const { clientMountPoint, nfsMountPoint, nic, resource } = layout;

/** Returns the plan that builds the cluster from the how-to article (see article.ts) on today's Debian. */
export function currentPlan(settings: Settings, secrets: Secrets): PlanContent {
  const extraResources = flagSetting(settings, 'iscsi.ha') ? ['iscsi-target'] : [];
  return {
    title: `Highly available NFS and iSCSI on DRBD over LVM, with heartbeat and bonded cards, on ${systemTitle(settings)}`,
    introduction: [
      'DRBD mirrors a logical volume between two servers. heartbeat starts the service address, an NFS server and, by default, an iSCSI target on ' +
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
      howto.nfsServerSection(section.nfs, settings, defaultNfsTimes),
      howto.drbdSection(section.drbdInstall, machines, settings, { disk: volumePath(layout.volume) }),
      replicatedDevice(settings),
      {
        title: 'MySQL',
        articleSection: section.mysql,
        text: 'openQRM needs it. As in the article, each server has its own database outside the cluster. root logs in through the socket and has no password.',
        steps: mysqlSteps(servers, textSetting(settings, 'mysql.isolation')),
      },
      target(settings),
      {
        title: 'heartbeat',
        articleSection: section.heartbeat,
        text: 'Both servers have the same files.',
        steps: howto.heartbeatSteps(machines, nic, settings, secrets, extraResources),
      },
      howto.checkSection(section.tests, nic, extraResources),
      initiator(settings),
      nfsClients,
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
      hostsStep(machines, [{ name: 'nfs', address: layout.service }]),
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
    howto.metaDisk(sizeMib),
  ];
  return {
    title: 'Disks and volumes of the servers',
    articleSection: section.base,
    text: 'Files behind loop devices replace the two partitions of the article, one for LVM and one for the meta-data of DRBD.',
    steps: [
      ...loopDiskSteps(images, ['lab-volume-group.service', ...cluster]),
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
    text: howto.nfsStateText,
    steps: [
      ...firstStart(resource),
      ...howto.nfsStateSteps({
        ...(ha ? { title: 'Create the export and the LUNs, and move /var/lib/nfs' } : {}),
        commands: ha ? createLuns(settings) : [],
        timeoutMs: 300_000,
      }),
    ],
  };
}

/**
 * Returns commands that create the LUN files fully allocated, so that a later write to a LUN does not have to
 * allocate blocks.
 */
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
  const targetNodes = ha ? servers : [first];
  return {
    title: 'iSCSI target',
    articleSection: section.target,
    text:
      (ha
        ? 'In the article the target does not fail over. Here its files are on the replicated device, and heartbeat starts it.'
        : `As in the article, the target runs on ${first} only, with files on its own disk, and does not fail over.`) +
      ' tgt reserves LUN 0, so LUNs 0 to 2 of the article are LUNs 1 to 3.',
    steps: [
      packages(targetNodes, ['tgt']),
      file(targetNodes, '/etc/tgt/conf.d/lab.conf', targetConf(targetOf(settings)), {
        why: 'By default, this stack switches the write cache off, because a failover could otherwise lose acknowledged writes.',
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
            startService([first], 'the target', 'tgt.service'),
          ]),
    ],
  };
}

/** Sets up the iSCSI clients. Each gets a file system on its own LUN. */
function initiator(settings: Settings): PlanSection {
  const ha = flagSetting(settings, 'iscsi.ha');
  const at = portal(ha);
  const [firstClient = '', secondClient = ''] = clients;
  return {
    title: 'iSCSI clients',
    articleSection: section.initiator,
    text: `Every client sees all three LUNs, but only one machine may mount a file system: ${firstClient} uses ${layout.lunNames[0]}, ${secondClient} uses ${layout.lunNames[1]}, and ${layout.lunNames[2]} stays empty. The article runs the initiator on a server instead.`,
    steps: [
      packages(clients, ['open-iscsi']),
      ...clients.map((name) =>
        file([name], '/etc/iscsi/initiatorname.iscsi', `InitiatorName=iqn.1993-08.org.debian:01:${name}\n`, {
          mode: 0o600,
          why: 'Each client needs its own name, or the logins of one end the sessions of the other.',
        }),
      ),
      file(clients, '/etc/iscsi/iscsid.conf', iscsidConf(initiatorTimes(settings)), { mode: 0o600 }),
      startService(clients, 'the initiator', 'iscsid.service'),
      run(clients, 'Find the target and log in', [
        `iscsiadm -m discovery -t sendtargets -p ${at.address}`,
        loginCommand(at),
      ]),
      ...clients.map((name) => {
        const disk = diskOf(name, ha);
        const mkfs = `mkfs.ext4 -q -F -b 4096 -m 0 -J size=4 -E nodiscard,lazy_itable_init=0,lazy_journal_init=0 ${disk}`;
        const mount = [...fstabCommands(disk, clientMountPoint, 'ext4'), `mount ${clientMountPoint}`];
        const title = `Create a file system on ${layout.lunNames[lunOf(name)] ?? ''} and mount it`;
        return run([name], title, [awaitDisk(disk), mkfs, ...mount], {
          why: 'The path identifies the LUN; names such as sda can change. With noauto, the disk is mounted by hand after the login, as in the article.',
          // A recreated client runs these commands instead, to keep the file system on its LUN.
          onReplacement: [awaitDisk(disk), `blkid -p ${disk} || mkfs.ext4 -q ${disk}`, ...mount],
        });
      }),
    ],
  };
}

const nfsSource = `${layout.service}:${layout.exported}`;
const nfsClients: PlanSection = {
  title: 'NFS clients',
  text: 'The article never mounts its export. Here the clients do, so that it can be checked.',
  steps: [
    packages(clients, ['nfs-common']),
    run(
      clients,
      `Mount it at ${nfsMountPoint}`,
      [
        ...fstabCommands(nfsSource, nfsMountPoint, 'nfs', 'hard,proto=tcp,vers=3'),
        `mountpoint -q ${nfsMountPoint} || mount ${nfsMountPoint}`,
      ],
      { timeoutMs: 180_000 },
    ),
    wait(
      clients,
      'both mounts to respond',
      `ls -d ${nfsMountPoint}/${layout.recordsFolder} ${clientMountPoint} && grep ' ${clientMountPoint} ext4 rw' /proc/mounts`,
    ),
  ],
};
