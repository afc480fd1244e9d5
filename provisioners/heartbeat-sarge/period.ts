import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import { textSetting } from '../../lab/stack/settings.ts';
import type { PlanContent } from '../model/plan.ts';
import { packages, run } from '../parts/guest/steps.ts';
import { defaultBaud, hasSerialLine, serialPort } from '../parts/heartbeat/heartbeat-media.ts';
import * as howto from '../parts/heartbeat/nfs-howto-period.ts';
import { drbdConfStep, initialSyncStep, introductionWith } from '../parts/period-edition.ts';
import { section } from './article.ts';

const servers = ['server1', 'server2'];

/**
 * The article's own commands and files. They are only printed, because no Vagrant box of Debian 3.1 is
 * available.
 */
export function periodPlan(settings: Settings): PlanContent {
  const serialLine = hasSerialLine(settings) ? [`baud ${defaultBaud}`, `serial ${serialPort}`] : [];
  return {
    title: 'Setting Up A Highly Available NFS Server, on Debian Sarge (3.1)',
    introduction: introductionWith(
      'The commands assume Debian as it was in 2005; the network card is eth0, as in the article.',
    ),
    sections: [
      { title: 'My setup', articleSection: section.setup, steps: [] },
      base,
      howto.timeSection(servers, section.time),
      {
        title: 'Installing the NFS server',
        articleSection: section.nfs,
        steps: howto.nfsSteps(servers, '192.168.0.0'),
      },
      howto.drbdInstallSection(section.drbdInstall, drbdSources, drbdConfStep(servers, settings, drbdConf)),
      drbdSetup,
      {
        title: 'Some further NFS configuration',
        articleSection: section.nfsState,
        steps: howto.nfsStateSteps(['server1', 'server2']),
      },
      howto.heartbeatSection(servers, section.heartbeat, settings, {
        haCfEnd: [...serialLine, 'bcast   eth0', 'node server1 server2'],
        haresources:
          'server1  IPaddr::192.168.0.174/24/eth0 drbddisk::r0 Filesystem::/dev/drbd0::/data::ext3 nfs-kernel-server\n',
      }),
      tests,
      client(settings),
    ],
  };
}

const base: PlanSection = {
  title: 'Base installation of server1 and server2',
  articleSection: section.base,
  text: [
    'Partitions of both servers:',
    '/dev/sda1 100 MB /boot (primary, ext3, bootable)',
    '/dev/sda5 5000 MB / (logical, ext3)',
    '/dev/sda6 1000 MB swap (logical)',
    '/dev/sda7 150 MB unmounted (logical, ext3), for the meta-data of DRBD',
    '/dev/sda8 26 GB unmounted (logical, ext3), for /data',
    'Neither /dev/sda7 nor /dev/sda8 may be in /etc/fstab.',
  ].join('\n'),
  steps: [],
};

const drbdSources = packages(servers, [
  'kernel-headers-2.6.8-2-386',
  'drbd0.7-module-source',
  'drbd0.7-utils',
]);

function drbdConf(protocol: string, rateMib: number): string {
  return howto.howtoDrbdConf(protocol, rateMib, '/dev/sda8', [
    { name: 'server1', label: 'server 1', address: '192.168.0.172' },
    { name: 'server2', label: 'server 2', address: '192.168.0.173' },
  ]);
}

const drbdSetup: PlanSection = {
  title: 'Configuring DRBD',
  articleSection: section.drbdSetup,
  steps: [
    run(servers, 'Load the module', ['modprobe drbd']),
    run(servers, 'Bring the resource up', ['drbdadm up all', 'cat /proc/drbd']),
    run(['server1'], 'Make server1 primary and start the sync', ['drbdadm -- --do-what-I-say primary all'], {
      why: 'Corrected: the article has typographic dashes instead of --.',
    }),
    run(['server1'], 'Connect the servers (they already are)', ['drbdadm -- connect all'], {
      why: 'Corrected: the article has a typographic dash instead of --.',
    }),
    run(servers, 'Check the progress of the sync', ['cat /proc/drbd']),
    initialSyncStep(servers, 12, 'This takes hours, depending on the size of /dev/sda8.'),
  ],
};

const tests: PlanSection = {
  title: 'First tests',
  articleSection: section.tests,
  steps: [
    run(['server1'], 'Find 192.168.0.174 and /data on server1', ['ifconfig', 'df -h']),
    run(['server2'], 'Check that server2 has neither', ['ifconfig', 'df -h']),
    run(['server1'], 'Write a file and hand the service over', [
      'touch /data/export/test1',
      '/etc/init.d/heartbeat stop',
    ]),
    run(['server2'], 'Find the address, /data and the file on server2, and write another', [
      'ifconfig',
      'df -h',
      'ls -l /data/export',
      'touch /data/export/test2',
    ]),
    run(['server1'], 'Let server1 come back', ['/etc/init.d/heartbeat start']),
    run(['server1'], 'A few seconds later, find both files on server1', [
      'ifconfig',
      'df -h',
      'ls -l /data/export',
    ]),
  ],
};

function client(settings: Settings): PlanSection {
  const mountOptions = textSetting(settings, 'nfs.mountOptions');
  const options = mountOptions === '' ? '' : `-o ${mountOptions} `;
  const fstabLine = `192.168.0.174:/data/export  /data    nfs          ${mountOptions === '' ? 'rw' : `rw,${mountOptions}`}            0    0`;
  return {
    title: 'Configuring the NFS client',
    articleSection: section.client,
    steps: [
      packages(['client'], ['nfs-common']),
      run(['client'], 'Mount the export', [
        'mkdir /data',
        `mount ${options}192.168.0.174:/data/export /data`,
      ]),
      run(['client'], 'Mount it at every boot', [`echo '${fstabLine}' >> /etc/fstab`]),
    ],
  };
}
