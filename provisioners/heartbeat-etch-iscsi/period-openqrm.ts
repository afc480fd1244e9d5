import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import { flagSetting, textSetting } from '../../lab/stack/settings.ts';
import { bondModes } from '../parts/guest/bonding.ts';
import { file, packages, run } from '../parts/guest/steps.ts';
import { section } from './article.ts';
import { layout } from './layout.ts';
import { bondOptions } from './settings.ts';

/** What the article prepares for openQRM, in its chapters "Preparation of the Cluster" and "Setup of ISCSI". */

const servers = ['master', 'slave'];

export function mysql(settings: Settings): PlanSection {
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

export function bondingSection(settings: Settings): PlanSection {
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

export function targetSection(settings: Settings): PlanSection {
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

export function initiatorSection(settings: Settings): PlanSection {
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
