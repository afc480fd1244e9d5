import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import { flagSetting } from '../../lab/stack/settings.ts';
import type { PlanContent } from '../model/plan.ts';
import { run } from '../parts/guest/steps.ts';
import {
  buildModuleStep,
  heartbeatSection,
  nfsStateSteps,
  nfsSteps,
  timeSection,
} from '../parts/heartbeat/nfs-howto-period.ts';
import { cardsOfVagrant, drbdConfStep, initialSyncStep, notRun } from '../parts/period-edition.ts';
import { section } from './article.ts';
import { periodFiles } from './period-files.ts';
import { bondingSection, initiatorSection, mysql, targetSection } from './period-openqrm.ts';

const servers = ['master', 'slave'];

/** The article's own commands and files. Rendered, not run: no archive holds a box of Debian 4.0. */
export function periodPlan(settings: Settings): PlanContent {
  return {
    title:
      'Building up a High-Available Server-environment hosting Windows- and Linux-Server, on Debian Etch (4.0)',
    introduction: [
      notRun,
      'The servers are called MASTER and SLAVE. Their cards eth0, eth1 and eth2 make bond0; eth3 carries DRBD. The article describes no client, and ends before it comes to openQRM.',
      cardsOfVagrant,
    ],
    sections: [
      { title: 'Motivation', articleSection: section.motivation, steps: [] },
      {
        title: 'Goal',
        articleSection: section.goal,
        text: 'A dynamic, scalable, flexible and highly available environment that hosts virtual machines with Windows (VMware Server) and Linux (Xen).',
        steps: [],
      },
      {
        title: 'Requirements',
        articleSection: section.requirements,
        text: 'Two servers for the cluster (iSCSI and openQRM), two for Windows guests, two for Linux guests. The article sets up the first two.',
        steps: [],
      },
      base,
      timeSection(servers, section.time),
      { title: 'The NFS server', articleSection: section.nfs, steps: nfsSteps(servers, periodFiles.exports) },
      drbdInstall(settings),
      drbdSetup,
      heartbeatSection(servers, section.heartbeat, settings, {
        haCfEnd: periodFiles.haCfEnd,
        haresources: periodFiles.haresources(flagSetting(settings, 'iscsi.ha')),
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
      mysql(servers, settings),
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
        `Call it ${name.toUpperCase()}`,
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
        why: 'Mended: the partition has a name, the article’s second one is optional, and it prints no lvcreate. The installer’s ext3 is what is mounted later.',
      },
    ),
  ],
};

function drbdInstall(settings: Settings): PlanSection {
  return {
    title: 'Installing DRBD',
    articleSection: section.drbdInstall,
    steps: [
      run(
        servers,
        'Install the sources',
        ['apt-get install linux-headers-`uname -r` drbd0.7-module-source drbd0.7-utils'],
        { why: 'Mended: the packages of kernel headers are called linux-headers since Etch.' },
      ),
      buildModuleStep(servers),
      drbdConfStep(servers, settings, periodFiles.drbdConf),
    ],
  };
}

const drbdSetup: PlanSection = {
  title: 'Configuring DRBD',
  articleSection: section.drbdSetup,
  steps: [
    run(servers, 'Load the module', ['modprobe drbd']),
    run(servers, 'Bring the resource up', ['drbdadm up all', 'cat /proc/drbd']),
    run(['master'], 'Make MASTER primary', ['drbdadm -- --do-what-I-say primary all']),
    run(['master'], 'Start the initial sync', ['drbdadm -- connect all']),
    run(servers, 'Look how far it is', ['cat /proc/drbd']),
    initialSyncStep(servers, 24, 'It takes hours, by the size of the volume.'),
    ...nfsStateSteps(['master', 'slave']),
  ],
};

const tests: PlanSection = {
  title: 'First tests',
  articleSection: section.tests,
  steps: [run(servers, 'Look for 192.168.178.174: on MASTER only', ['ifconfig'])],
};
