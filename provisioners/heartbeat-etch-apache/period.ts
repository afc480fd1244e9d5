import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import { flagSetting, textSetting } from '../../lab/stack/settings.ts';
import type { PlanContent } from '../model/plan.ts';
import { file, packages, run } from '../parts/guest/steps.ts';
import { hasSerialLine } from '../parts/heartbeat/heartbeat-media.ts';
import { timerDirective } from '../parts/heartbeat/heartbeat-steps.ts';
import { drbdConfStep, initialSyncStep, introductionWith } from '../parts/period-edition.ts';
import { section } from './article.ts';

const servers = ['debian1', 'debian2'];

/**
 * The article's own commands and files. They are only printed, because no Vagrant box of Debian 4.0 is
 * available.
 */
export function periodPlan(settings: Settings): PlanContent {
  return {
    title: 'Serveur Linux haute disponibilité, on Debian Etch (4.0)',
    introduction: introductionWith(
      'Clients reach the servers on eth0. A crossover cable connects the eth1 cards of the two servers. The article names no client.',
    ),
    sections: [
      {
        title: 'How it works',
        articleSection: section.principle,
        text: 'DRBD and heartbeat run on a master and a slave. The slave only stands by; there is no load balancing.',
        steps: [],
      },
      {
        title: 'The machines',
        articleSection: section.background,
        text: 'debian1.morot.local: eth0 192.168.69.14/24, eth1 10.0.0.1/8.\ndebian2.morot.local: eth0 192.168.69.15/24, eth1 10.0.0.2/8.',
        steps: [],
      },
      drbdInstall,
      drbdSetup(settings),
      drbdInit,
      drbdTest,
      heartbeat(settings),
      tests,
      { title: 'Conclusion', articleSection: section.conclusion, steps: [] },
    ],
  };
}

const drbdInstall: PlanSection = {
  title: 'Installing the components',
  articleSection: section.drbdInstall,
  steps: [
    packages(servers, ['module-assistant']),
    run(servers, 'Build and install the module', [
      'module-assistant prepare',
      'module-assistant update',
      'module-assistant auto-install drbd0.7-module-source',
    ]),
    run(servers, 'Load it', ['modprobe drbd']),
  ],
};

function drbdSetup(settings: Settings): PlanSection {
  return {
    title: 'Configuring DRBD',
    articleSection: section.drbdSetup,
    steps: [
      drbdConfStep(servers, settings, drbdConf),
      run(servers, 'Start DRBD', ['/etc/init.d/drbd start'], {
        why: 'Run this on both servers at the same time, because each waits for the other.',
      }),
    ],
  };
}

/** Returns the article's drbd.conf verbatim, except for the protocol and the sync rate. */
const drbdConf = (protocol: string, rateMib: number): string => `resource repl {
  protocol ${protocol};

  startup {
    degr-wfc-timeout 120;
  }

  disk {
    on-io-error detach;
  }

  syncer {
    rate ${rateMib}M;
  }

  on debian1 {
    device      /dev/drbd0;
    disk        /dev/hda5;
    address     10.0.0.1:7788;
    meta-disk   internal;
  }

  on debian2 {
    device      /dev/drbd0;
    disk        /dev/hda5;
    address     10.0.0.2:7788;
    meta-disk   internal;
  }
}
`;

const drbdInit: PlanSection = {
  title: 'Initialising the replicas',
  articleSection: section.drbdInit,
  steps: [
    run(['debian1'], 'Check that both are Secondary and Inconsistent', ['dmesg', 'cat /proc/drbd']),
    run(['debian1'], 'Make debian1 the master', ['drbdadm -- --do-what-I-say primary all']),
    run(['debian1'], 'Check that the sync has begun', ['cat /proc/drbd']),
    run(['debian2'], 'Check the same on debian2', ['dmesg']),
    initialSyncStep(servers, 1, 'In the article it takes nine minutes: 2832888 KB at 5,140 K/sec.'),
    run(['debian1'], 'Check that the replica is consistent', ['cat /proc/drbd']),
  ],
};

const drbdTest: PlanSection = {
  title: 'Validating that it works',
  articleSection: section.drbdTest,
  steps: [
    run(servers, 'Create the mount point', ['mkdir -p /mnt/repl'], {
      why: 'Corrected: the article uses this mount point without creating it.',
    }),
    run(['debian1'], 'Make the file system and a file on debian1', [
      'mkfs.ext3 /dev/drbd0',
      'mount /dev/drbd0 /mnt/repl',
      'touch /mnt/repl/test',
      'ls /mnt/repl/',
    ]),
    run(['debian1'], 'Make debian1 the slave', ['umount /mnt/repl', 'drbdadm secondary repl'], {
      why: 'Corrected: the article omits umount, but DRBD cannot demote a mounted device.',
    }),
    run(['debian2'], 'Find the file on debian2', [
      'drbdadm primary repl',
      'mount /dev/drbd0 /mnt/repl/',
      'ls /mnt/repl/',
    ]),
    run(['debian2'], 'Leave the device to heartbeat', ['umount /mnt/repl', 'drbdadm secondary repl'], {
      why: 'Corrected: the article leaves debian2 Primary, so heartbeat could not promote debian1.',
    }),
  ],
};

function heartbeat(settings: Settings): PlanSection {
  const options = textSetting(settings, 'filesystem.options');
  const haresources = `debian1 192.168.69.16 IPaddr::192.168.69.100 drbddisk::repl Filesystem::/dev/drbd0::/mnt/repl::ext3${options === '' ? '' : `::${options}`} apache MailTo::admin@example.com\n`;
  return {
    title: 'Installing and configuring heartbeat',
    articleSection: section.heartbeat,
    steps: [
      packages(servers, ['heartbeat']),
      packages(servers, ['apache'], {
        why: 'Corrected: the article lists Apache in haresources, but never installs it.',
      }),
      file(servers, '/etc/ha.d/authkeys', 'auth 1\n1 md5 "Icimonsupermotdepasse"\n', { mode: 0o600 }),
      run(servers, 'Make the key readable only by root', ['chmod 0600 /etc/ha.d/authkeys']),
      file(servers, '/etc/ha.d/haresources', haresources),
      file(servers, '/etc/ha.d/ha.cf', haCf(settings)),
    ],
  };
}

/**
 * Returns ha.cf. The article's second variant, which has a serial line, omits udpport and broadcasts on eth0.
 */
function haCf(settings: Settings): string {
  return [
    'node debian1 debian2',
    'logfile /var/log/ha.log',
    'logfacility local0',
    '',
    `auto_failback ${flagSetting(settings, 'autoFailback') ? 'on' : 'off'}`,
    '',
    ...['keepalive', 'warntime', 'deadtime', 'initdead'].map((name) => timerDirective(settings, name)),
    '',
    ...(hasSerialLine(settings)
      ? ['baud 9600', 'bcast eth0', 'serial /dev/ttyS0']
      : ['udpport 694', 'bcast  eth1']),
    '',
  ].join('\n');
}

const tests: PlanSection = {
  title: 'Testing',
  articleSection: section.tests,
  steps: [
    run(servers, 'Do not start Apache at boot', ['update-rc.d -f apache remove'], {
      why: 'heartbeat starts it.',
    }),
    run(
      servers,
      'Serve from the replicated device',
      ["sed -i 's#^DocumentRoot .*#DocumentRoot /mnt/repl#' /etc/apache/httpd.conf"],
      {
        why: 'The article describes this at the end of the section, but gives no command.',
      },
    ),
    run(['debian1'], 'Start heartbeat on the first server', ['/etc/init.d/heartbeat start']),
    run(['debian2'], 'Start heartbeat on the second server', ['/etc/init.d/heartbeat start']),
    run(['debian1'], 'After a few seconds, find the addresses and the file system', [
      'ip addr show eth0',
      'mount',
    ]),
    run(['debian1'], 'Hand the service over', ['/etc/init.d/heartbeat stop']),
  ],
};
