import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import { flagSetting } from '../../lab/stack/settings.ts';
import type { PlanContent } from '../model/plan.ts';
import { file, packages, run, wait } from '../parts/guest/steps.ts';
import { timerDirective } from '../parts/heartbeat/heartbeat-steps.ts';
import { drbdConfStep, introductionWith } from '../parts/period-edition.ts';
import { section } from './article.ts';
import { heartbeatDefaults } from './settings.ts';

const main = 'hauptserver';
const backup = 'ausfallserver';
const servers = [main, backup];

/**
 * The article's own commands and files. They are only printed, because a box of Debian 5.0 and VMware Server
 * are unavailable.
 */
export function periodPlan(settings: Settings): PlanContent {
  return {
    title: 'Redundante Servervirtualisierung, on Debian Lenny (5.0)',
    introduction: introductionWith(
      'The office reaches the servers on eth0. A cable connects the eth1 cards of the two servers. The article names no client, and no virtual machine.',
    ),
    sections: [
      {
        title: 'The project',
        articleSection: section.project,
        text: 'The servers of a company become virtual machines on one server; a second one takes over when it fails.',
        steps: [],
      },
      {
        title: 'rsync or DRBD',
        articleSection: section.approaches,
        text: 'The article chooses DRBD, because the disks of virtual machines are large.',
        steps: [],
      },
      system,
      drbd(settings),
      heartbeat(settings),
      vmware,
      {
        title: 'Avoiding and fixing problems',
        articleSection: section.trouble,
        text: 'Check the disks of the virtual machines after a takeover. If the cable breaks, both servers run the virtual machines. Shut the backup server down first and start it last.',
        steps: [],
      },
    ],
  };
}

const system: PlanSection = {
  title: 'The base system',
  articleSection: section.system,
  text: 'hauptserver: eth0 192.168.0.11, 255.255.255.0, gateway 192.168.0.254.\nausfallserver: the same with 192.168.0.12.',
  steps: [
    run(servers, 'Add the user vmware', ['adduser --disabled-password --gecos "" vmware'], {
      why: 'The article describes this, but gives no command.',
    }),
    run(servers, 'Update Debian', ['apt-get update']),
  ],
};

function drbd(settings: Settings): PlanSection {
  return {
    title: 'DRBD',
    articleSection: section.drbd,
    steps: [
      packages(servers, ['make', 'gcc', 'flex', 'drbd8-utils', 'drbd8-modules-2.6-amd64'], {
        why: 'Corrected: the article installs the 32-bit package drbd8-modules-2.6-686 on a 64-bit system.',
      }),
      packages(servers, ['linux-headers-2.6-amd64', 'psmisc', 'build-essential'], {
        why: 'Corrected: the article has linux-headers-2.6.26-686, an incomplete name of a 32-bit package.',
      }),
      run(
        servers,
        'Fetch DRBD, build and install the module',
        [
          'cd /usr/src',
          'wget http://oss.linbit.com/drbd/8.3/drbd-8.3.1.tar.gz',
          'tar -xzf drbd-8.3.1.tar.gz',
          'cd drbd-8.3.1',
          'make clean all',
          'make install',
        ],
        { timeoutMs: 1_200_000 },
      ),
      run(servers, 'Add both servers to /etc/hosts', [
        "echo '192.168.1.11            hauptserver' >> /etc/hosts",
        "echo '192.168.1.12            ausfallserver' >> /etc/hosts",
      ]),
      drbdConfStep(servers, settings, drbdConf),
      run(servers, 'Initialise DRBD', ['drbdadm create-md r0', 'drbdadm up r0'], {
        why: 'Corrected: the article omits create-md, but drbdadm up does not write meta-data.',
      }),
      run(servers, 'Check that both are Secondary and Inconsistent', ['cat /proc/drbd']),
      run([main], `Make ${main} the primary`, ['drbdadm -- --overwrite-data-of-peer primary r0']),
      wait(servers, 'the initial sync to end', "cat /proc/drbd; grep -q 'ds:UpToDate/UpToDate' /proc/drbd", {
        why: 'The article says "a few minutes", but at DRBD’s default of 250 KiB/s each GiB takes more than an hour.',
        timeoutMs: 86_400_000,
      }),
      run([main], 'Make the file system', ['mkfs.ext3 /dev/drbd0']),
    ],
  };
}

/**
 * The article's file, unchanged except for the settings. With a rate of 0 it has no syncer section, as in the
 * article.
 */
const drbdConf = (protocol: string, rate: number): string => `global {
  usage-count no;
}

common {
  protocol ${protocol};${rate === 0 ? '' : `\n  syncer {\n    rate ${rate}M;\n  }`}
}

resource r0 {
  on hauptserver {
    device    /dev/drbd0;
    disk      /dev/sdb;
    address   192.168.1.11:7789;
    meta-disk internal;
  }
  on ausfallserver {
    device    /dev/drbd0;
    disk      /dev/sdb;
    address   192.168.1.12:7789;
    meta-disk internal;
  }
}
`;

function heartbeat(settings: Settings): PlanSection {
  // The article sets no timers, so write one to ha.cf only if it differs from heartbeat's default.
  const times = Object.entries(heartbeatDefaults).flatMap(([name, defaultValue]) =>
    settings[name] === defaultValue ? [] : timerDirective(settings, name),
  );
  const haCf = (peer: string): string =>
    [
      'logfacility     local0',
      ...times,
      `ucast eth1 ${peer}`,
      `auto_failback ${flagSetting(settings, 'autoFailback') ? 'on' : 'off'}`,
      'node    hauptserver',
      'node    ausfallserver',
      '',
    ].join('\n');
  // The backslashes in the article are left over from a line break, so they are omitted.
  const haresources = 'hauptserver drbddisk::r0 Filesystem::/dev/drbd0::/data::ext3\n';
  return {
    title: 'heartbeat',
    articleSection: section.heartbeat,
    steps: [
      packages(servers, ['heartbeat-2']),
      run([main], 'Copy the sample files', [
        'cd /etc/ha.d',
        'cp -a /usr/share/doc/heartbeat-2/authkeys .',
        'chmod 0600 authkeys',
        'cp -a /usr/share/doc/heartbeat-2/ha.cf.gz .',
        'gunzip ha.cf.gz',
        'cp -a /usr/share/doc/heartbeat-2/haresources.gz .',
        'gunzip haresources.gz',
      ]),
      file([main], '/etc/ha.d/ha.cf', haCf('192.168.1.12')),
      file([main], '/etc/ha.d/haresources', haresources, {
        why: 'Corrected: the article’s line has two stray backslashes, and heartbeat would take the first for a resource.',
      }),
      file([main], '/etc/ha.d/authkeys', 'auth 1\n1 crc\n', { mode: 0o600 }),
      run(
        [main],
        `Copy them to ${backup}`,
        ['cd /etc/ha.d', `scp ha.cf haresources authkeys ${backup}:$PWD`],
        {
          why: 'Corrected: the article misspells authkeys and misplaces the colon. The cd is repeated because each step runs in a new shell.',
        },
      ),
      file([backup], '/etc/ha.d/ha.cf', haCf('192.168.1.11'), {
        title: 'Change the address in /etc/ha.d/ha.cf',
      }),
      run(servers, 'Create the mount point', ['mkdir -p /data'], {
        why: 'Corrected: the article uses this mount point without creating it.',
      }),
      run(servers, 'Start heartbeat', ['/etc/init.d/heartbeat start'], {
        why: 'Corrected: the article omits "start", so the script would only print its usage.',
      }),
    ],
  };
}

const vmware: PlanSection = {
  title: 'VMware',
  articleSection: section.vmware,
  text: 'Accept the licence, enter /data/VMs as the folder of the virtual machines, and keep the installer’s other defaults. Then create the virtual machines in a browser: https://192.168.0.11:8333.',
  steps: [
    packages(servers, ['psmisc', 'build-essential']),
    run([main], 'Create the folder of the virtual machines', ['mkdir -p /data/VMs']),
    run(servers, 'Unpack VMware Server', ['cd /tmp', 'tar xvfz VMware-server-2.0.1-156745.x86_64.tar.gz']),
    run(servers, 'Install it', ['cd /tmp/vmware-server-distrib', './vmware-install.pl'], {
      why: 'Corrected: the article changes to the folder VMware-server-2.0.1-156725.x86_64, which is not in the archive.',
    }),
  ],
};
