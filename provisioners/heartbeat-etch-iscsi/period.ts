import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import { flagSetting } from '../../lab/stack/settings.ts';
import type { PlanContent } from '../model/plan.ts';
import { run } from '../parts/guest/steps.ts';
import {
  drbdInstallSection,
  heartbeatSection,
  nfsStateSteps,
  nfsSteps,
  timeSection,
  howtoDrbdConf,
} from '../parts/heartbeat/nfs-howto-period.ts';
import { vagrantNicNote, drbdConfStep, initialSyncStep, notRun } from '../parts/period-edition.ts';
import { section } from './article.ts';
import { bondingSection, initiatorSection, mysql, targetSection } from './period-openqrm.ts';

const servers = ['master', 'slave'];

/** The article's own commands and files. They are only printed, because no Vagrant box of Debian 4.0 is available. */
export function periodPlan(settings: Settings): PlanContent {
  const target = flagSetting(settings, 'iscsi.ha') ? ' iscsi-target' : '';
  return {
    title:
      'Building up a High-Available Server-environment hosting Windows- and Linux-Server, on Debian Etch (4.0)',
    introduction: [
      notRun,
      'The servers are called MASTER and SLAVE. Their network cards eth0, eth1 and eth2 are bonded as bond0; DRBD uses eth3. The article describes no client, and ends before the installation of openQRM.',
      vagrantNicNote,
    ],
    sections: [
      { title: 'Motivation', articleSection: section.motivation, steps: [] },
      {
        title: 'Goal',
        articleSection: section.goal,
        text: 'The article aims at a highly available environment for virtual machines with Windows (VMware Server) and Linux (Xen).',
        steps: [],
      },
      {
        title: 'Requirements',
        articleSection: section.requirements,
        text: 'The article asks for six servers: two for the cluster (iSCSI and openQRM), two for Windows guests and two for Linux guests. It sets up only the cluster.',
        steps: [],
      },
      base,
      timeSection(servers, section.time),
      {
        title: 'The NFS server',
        articleSection: section.nfs,
        steps: nfsSteps(servers, '192.168.178.0'),
      },
      drbdInstallSection(section.drbdInstall, drbdSources, drbdConfStep(servers, settings, drbdConf)),
      drbdSetup,
      heartbeatSection(servers, section.heartbeat, settings, {
        haCfEnd: ['bcast bond0', 'node MASTER SLAVE'],
        haresources: `MASTER  IPaddr::192.168.178.174/24/bond0 drbddisk::r0   Filesystem::/dev/drbd0::/data::ext3 nfs-kernel-server${target}\n`,
      }),
      tests,
      {
        title: 'Further packages',
        articleSection: section.packages,
        steps: [
          run(servers, 'Install further packages', [
            'apt-get update && apt-get install ifenslave linux-headers-`uname -r` libssl-dev make gcc build-essential ruby lvm2 mysql-server',
          ]),
        ],
      },
      mysql(settings),
      bondingSection(settings),
      targetSection(settings),
      initiatorSection(settings),
    ],
  };
}

const base: PlanSection = {
  title: 'Installing the servers',
  articleSection: section.base,
  text: [
    'Partitions of both servers:',
    '/dev/sda1 100 MB /boot (primary, ext3, bootable)',
    '/dev/sda5 5000 MB / (logical, ext3)',
    '/dev/sda6 1000 MB swap (logical)',
    '/dev/sda7 150 MB unmounted, for the meta-data of DRBD',
    '/dev/sda8, type 8e: the physical volume, made with cfdisk',
    '/dev/dm-0 260 GB unmounted: the logical volume, for /data',
    'None of the last three may be in /etc/fstab.',
  ].join('\n'),
  steps: [
    ...servers.map((name) =>
      run(
        [name],
        `Set the host name to ${name.toUpperCase()}`,
        [`echo ${name.toUpperCase()} > /etc/hostname`, `hostname ${name.toUpperCase()}`],
        { why: 'In the article the installer does it.' },
      ),
    ),
    run(
      servers,
      'Create the volume',
      [
        'pvcreate /dev/sda8',
        'vgcreate vol /dev/sda8',
        'lvcreate -L 260G -n data vol',
        'mkfs.ext3 /dev/vol/data',
      ],
      {
        why: 'Corrected: a real partition replaces the article’s placeholders, and lvcreate and mkfs are added.',
      },
    ),
  ],
};

const drbdSources = run(
  servers,
  'Install the sources',
  ['apt-get install linux-headers-`uname -r` drbd0.7-module-source drbd0.7-utils'],
  { why: 'Corrected: the article installs kernel-headers, which Etch calls linux-headers.' },
);

/** Returns drbd.conf. It is the one from the heartbeat-sarge article, with the whitespace changed to match this article. */
function drbdConf(protocol: string, rateMib: number): string {
  const text = howtoDrbdConf(protocol, rateMib, '/dev/dm-0', [
    { name: 'MASTER', label: 'MASTER', address: '192.168.2.1' },
    { name: 'SLAVE', label: 'SLAVE', address: '192.168.2.2' },
  ]);
  return text.replace('\n\n', '\n').replace(/^ +/gm, '').replace(/ +/g, ' ');
}

const drbdSetup: PlanSection = {
  title: 'Configuring DRBD',
  articleSection: section.drbdSetup,
  steps: [
    run(servers, 'Load the module', ['modprobe drbd']),
    run(servers, 'Bring the resource up', ['drbdadm up all', 'cat /proc/drbd']),
    run(['master'], 'Make MASTER primary and start the sync', ['drbdadm -- --do-what-I-say primary all']),
    run(['master'], 'Connect the servers (they already are)', ['drbdadm -- connect all']),
    run(servers, 'Check the progress of the sync', ['cat /proc/drbd']),
    initialSyncStep(servers, 24, 'This takes hours, depending on the size of the volume.'),
    ...nfsStateSteps(['master', 'slave']),
  ],
};

const tests: PlanSection = {
  title: 'First tests',
  articleSection: section.tests,
  steps: [run(servers, 'Check that only MASTER has 192.168.178.174', ['ifconfig'])],
};
