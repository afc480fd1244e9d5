import type { Settings } from '../../lab/stack.ts';
import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import { flagSetting, textSetting } from '../../lab/stack/settings.ts';
import type { PlanContent } from '../model/plan.ts';
import { bondModes } from '../parts/guest/bonding.ts';
import { run, file, packages } from '../parts/guest/steps.ts';
import * as howto from '../parts/heartbeat/nfs-howto-period.ts';
import { drbdConfStep, initialSyncStep, introductionWith } from '../parts/period-edition.ts';
import { section } from './article.ts';
import { layout } from './layout.ts';
import { bondOptions } from './settings.ts';

const servers = ['master', 'slave'];

/**
 * The article's own commands and files. They are only printed, because no Vagrant box of Debian 4.0 is
 * available.
 */
export function periodPlan(settings: Settings): PlanContent {
  const target = flagSetting(settings, 'iscsi.ha') ? ' iscsi-target' : '';
  return {
    title:
      'Building up a High-Available Server-environment hosting Windows- and Linux-Server, on Debian Etch (4.0)',
    introduction: introductionWith(
      'The servers are called MASTER and SLAVE. Their network cards eth0, eth1 and eth2 are bonded as bond0; DRBD uses eth3. The article describes no client, and ends before the installation of openQRM.',
    ),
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
      howto.timeSection(servers, section.time),
      {
        title: 'The NFS server',
        articleSection: section.nfs,
        steps: howto.nfsSteps(servers, '192.168.178.0'),
      },
      howto.drbdInstallSection(section.drbdInstall, drbdSources, drbdConfStep(servers, settings, drbdConf)),
      drbdSetup,
      howto.heartbeatSection(servers, section.heartbeat, settings, {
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

/**
 * Returns drbd.conf. It is the one from the heartbeat-sarge article, with the whitespace changed to match
 * this article.
 */
function drbdConf(protocol: string, rateMib: number): string {
  const text = howto.howtoDrbdConf(protocol, rateMib, '/dev/dm-0', [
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
    ...howto.nfsStateSteps(['master', 'slave']),
  ],
};

const tests: PlanSection = {
  title: 'First tests',
  articleSection: section.tests,
  steps: [run(servers, 'Check that only MASTER has 192.168.178.174', ['ifconfig'])],
};

// The rest is what the article prepares for openQRM, in its chapters "Preparation of the Cluster" and "Setup
// of ISCSI".

function mysql(settings: Settings): PlanSection {
  const isolation = textSetting(settings, 'mysql.isolation').replace('-', ' ');
  return {
    title: 'MySQL',
    articleSection: section.mysql,
    steps: [
      run(servers, 'Remove the root password of MySQL', [
        `mysql -u root mysql -e "UPDATE user SET Password=PASSWORD('') WHERE user='root'; FLUSH PRIVILEGES;"`,
      ]),
      run(servers, 'Change the isolation level', [
        `mysql -u root -e "SET GLOBAL TRANSACTION ISOLATION LEVEL ${isolation};"`,
      ]),
      run(servers, 'Link the socket', ['ln -s /var/run/mysqld/mysqld.sock /var/lib/mysql/mysql.sock'], {
        why: 'Corrected: the article has /var/run/mysql, which does not exist.',
      }),
      run(servers, 'Check that MySQL does not listen on the network', ['cat /etc/mysql/my.cnf']),
    ],
  };
}

function bondingSection(settings: Settings): PlanSection {
  const { mode, miimonMs, downdelayMs, updelayMs } = bondOptions(settings);
  const options = `options bonding mode=${bondModes.indexOf(mode)} miimon=${miimonMs}`;
  const aliases = `alias bond0 bonding\nalias eth0 tg3\nalias eth1 tg3\nalias eth2 tg3\n${options}\n`;
  const arch = `alias bond0 bonding\n${options} downdelay=${downdelayMs} updelay=${updelayMs}\n`;
  const master = interfaces('192.168.178.2', '00:03:B3:48:50:2C', '192.168.2.1');
  const slave = interfaces('192.168.178.3', '00:03:B3:48:50:2D', '192.168.2.2');
  return {
    title: 'NIC bonding',
    articleSection: section.bonding,
    steps: [
      file(servers, '/etc/modutils/aliases', aliases),
      file(servers, '/etc/modprobe.d/arch/i386', arch),
      file(['master'], '/etc/network/interfaces', master),
      file(['slave'], '/etc/network/interfaces', slave),
      run(servers, 'Reboot', ['reboot'], { why: 'Corrected: the article’s -n skips syncing the disks.' }),
    ],
  };
}

function interfaces(address: string, mac: string, replication: string): string {
  return `# This file describes the network interfaces available on your system
# and how to activate them. For more information, see interfaces(5).

# The loopback network interface
auto lo
iface lo inet loopback

# iSCSI-IF (IET)
auto bond0
iface bond0 inet static
address ${address}
netmask 255.255.255.0
network 192.168.178.0
broadcast 192.168.178.255
gateway 192.168.178.1
hwaddress ether ${mac}
post-up ifenslave bond0 eth0 eth1 eth2

# LAN-IF
auto eth3
iface eth3 inet static
address ${replication}
netmask 255.255.255.0
network 192.168.2.0
broadcast 192.168.2.255
`;
}

function targetSection(settings: Settings): PlanSection {
  const ha = flagSetting(settings, 'iscsi.ha');
  const folder = ha ? '/data/iSCSI' : layout.localLunFolder;
  const creation = [
    `mkdir ${folder}`,
    ...layout.lunNames.map((name) => `dd if=/dev/zero of=${folder}/${name} bs=1024 count=40000`),
  ];
  const ioMode = flagSetting(settings, 'iscsi.writeCache') ? ',IOMode=wb' : '';
  const luns = layout.lunNames.map((name, n) => `Lun ${n} Path=${folder}/${name},Type=fileio${ioMode}\n`);
  return {
    title: 'The iSCSI target',
    articleSection: section.target,
    text: ha
      ? 'With iscsi.ha=on the files are on the replicated device, and heartbeat starts the target.'
      : 'The target runs on MASTER only; heartbeat does not manage it.',
    steps: [
      run(
        ha ? servers : ['master'],
        'Build the iSCSI Enterprise Target',
        [
          'wget http://dfn.dl.sourceforge.net/sourceforge/iscsitarget/iscsitarget-0.4.15.tar.gz',
          'tar xvf iscsitarget-0.4.15.tar.gz',
          'cd iscsitarget-0.4.15',
          'ln -s /usr/src/linux-headers-`uname -r`/ /usr/src/linux',
          'make KERNELSRC=/usr/src/linux',
          'make KERNELSRC=/usr/src/linux install',
        ],
        { why: 'Corrected: the article links the headers of its author’s kernel, not the running one.' },
      ),
      run(['master'], 'Create the files', creation, {
        why: 'Corrected: the article creates neither the folder nor the second and third file.',
      }),
      // The trailing space after the target name is copied from the article.
      file(ha ? servers : ['master'], '/etc/ietd.conf', `Target ${layout.iqn} \n${luns.join('')}`),
      ha
        ? run(servers, 'Do not start the target at boot', ['update-rc.d -f iscsi-target remove'])
        : run(['master'], 'Start the target', ['/etc/init.d/iscsi-target start'], {
            why: 'Corrected: the article never starts it.',
          }),
    ],
  };
}

function initiatorSection(settings: Settings): PlanSection {
  const portal = flagSetting(settings, 'iscsi.ha') ? '192.168.178.174' : '192.168.178.2';
  return {
    title: 'The iSCSI initiator',
    articleSection: section.initiator,
    text: 'The article tests the initiator on the openQRM server. This plan uses SLAVE, because a server that logs in to its own target can deadlock when memory is short.',
    steps: [
      packages(['slave'], ['open-iscsi'], { why: 'Corrected: the article has openiscsi.' }),
      run(['slave'], 'Find the target and log in', [
        `iscsiadm -m discovery -tst -p ${portal} -d3`,
        `iscsiadm -m node -T ${layout.iqn} -p ${portal} -l`,
      ]),
      run(['slave'], 'Find the disk', ['fdisk -l | grep sd*']),
    ],
  };
}
