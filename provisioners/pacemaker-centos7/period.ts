import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import { flagSetting, numberSetting, textSetting } from '../../lab/stack/settings.ts';
import type { PlanContent } from '../model/plan.ts';
import { pacemakerHandlers, type DrbdFencing } from '../parts/cluster/drbd.ts';
import { loopDiskService, loopDiskUnit } from '../parts/cluster/loop-disk.ts';
import { file, run, wait } from '../parts/guest/steps.ts';
import { drbdFencing, fenceAgentSteps, fences } from '../parts/pacemaker/fencing.ts';
import { section } from './article.ts';
import * as pcs from './period-resources.ts';

const all = ['sv01', 'sv02', 'nfs01', 'nfs02'];
const servers = ['nfs01', 'nfs02'];
const agentFile = '/usr/lib/ocf/resource.d/heartbeat/nfsserver';

/** The article's own commands and files. They are only printed, never run. */
export function periodPlan(settings: Settings): PlanContent {
  return {
    title: 'High availability NFS with DRBD, Pacemaker and Corosync, on CentOS 7.2',
    introduction: [
      'These are the original commands and files of the article, which have not been run. See the errata for its mistakes.',
      'The commands assume CentOS as it was in 2016, with the network card enp0s8. Files that the article creates with tee are shown as files.',
    ],
    sections: [
      {
        title: 'The machines',
        articleSection: section.machines,
        text: 'lab vagrantfile pacemaker-centos7 --edition period prints a Vagrantfile of these machines. 192.168.33.20, nfsvip, is the address of the active server.',
        steps: [file(all, '/etc/hosts', periodFiles.hosts)],
      },
      {
        title: 'Installing the packages',
        articleSection: section.packages,
        steps: [
          run(servers, 'Install the packages; DRBD comes from ELRepo', [
            'sudo yum -y install http://www.elrepo.org/elrepo-release-7.0-2.el7.elrepo.noarch.rpm',
            'sudo yum -y install kmod-drbd84 pacemaker corosync resource-agents pcs nfs-utils',
          ]),
        ],
      },
      drbd(settings),
      corosync(settings),
      pacemaker(settings),
      clients(settings),
      {
        title: 'Failure',
        articleSection: section.failure,
        text: [
          'sv01 writes without a pause:',
          'while sleep 0.1; do date 1>&2; date > /mnt/date.txt; done',
          'nfs01 is halted: sudo halt -f',
          'After its reboot: sudo losetup /dev/loop0 /var/opt/drbddisk; sudo systemctl start pacemaker',
        ].join('\n'),
        steps: [
          run(['sv01'], 'Make a file to write to', [
            'sudo touch /mnt/date.txt',
            'sudo chown $USER: /mnt/date.txt',
          ]),
        ],
      },
      {
        title: 'A bug: the agent’s monitor action starts the NFS server',
        articleSection: section.monitorStarts,
        text: 'The article applies this patch later, when the service is already running.',
        steps: [
          run(servers, 'Patch the agent', [
            `sudo cp -a ${agentFile}{,.orig}`,
            `sudo sed 's/tries=1/tries=0/g' -i ${agentFile}`,
            `diff -u ${agentFile}{.orig,} || true`,
          ]),
        ],
      },
      cloned(settings),
    ],
  };
}

function drbd(settings: Settings): PlanSection {
  const sizeMib = numberSetting(settings, 'drbd.size');
  const disks = [{ device: '/dev/loop0', image: '/var/opt/drbddisk', sizeMib }];
  const bootSteps = [
    file(servers, `/etc/systemd/system/${loopDiskService}`, loopDiskUnit(disks, ['pacemaker.service'])),
    run(servers, 'Attach the loop device at every boot', [`sudo systemctl enable ${loopDiskService}`]),
  ];
  return {
    title: 'DRBD',
    articleSection: section.drbd,
    steps: [
      run(servers, 'Make the disk', [
        `sudo fallocate -l ${sizeMib % 1024 === 0 ? `${sizeMib / 1024}G` : `${sizeMib}M`} /var/opt/drbddisk`,
        'sudo losetup /dev/loop0 /var/opt/drbddisk',
      ]),
      ...(flagSetting(settings, 'autostart') ? bootSteps : []),
      file(servers, '/etc/drbd.d/nfs.res', periodFiles.resource(settings)),
      run(servers, 'Write the meta-data and start DRBD', [
        'sudo drbdadm create-md nfs',
        'sudo systemctl start drbd.service',
        'sudo systemctl status drbd.service',
        'cat /proc/drbd',
      ]),
      run(['nfs01'], 'Make nfs01 primary, which starts the sync', [
        'sudo drbdadm primary nfs --force',
        'cat /proc/drbd',
      ]),
      run(['nfs01'], 'Make the file system and the directories', [
        'sudo mkfs.xfs /dev/drbd/by-res/nfs',
        'sudo mkdir -p /drbd/nfs',
        'sudo mount /dev/drbd/by-res/nfs /drbd/nfs',
        'sudo mkdir -p /drbd/nfs/nfsroot',
        'sudo mkdir -p /drbd/nfs/var-lib-nfs',
        'sudo umount /drbd/nfs',
        'sudo drbdadm secondary nfs',
      ]),
      wait(['nfs02'], 'the sync to end', "cat /proc/drbd; grep -q 'ds:UpToDate/UpToDate' /proc/drbd", {
        why: 'The article checks /proc/drbd only once; this step waits.',
        timeoutMs: 3_600_000,
      }),
      run(['nfs02'], 'Check that nfs02 has the directories', [
        'cat /proc/drbd',
        'sudo drbdadm primary nfs',
        'sudo mkdir -p /drbd/nfs',
        'sudo mount /dev/drbd/by-res/nfs /drbd/nfs',
        'ls /drbd/nfs',
        'sudo umount /drbd/nfs',
        'sudo drbdadm secondary nfs',
      ]),
      run(
        servers,
        'Stop DRBD',
        ['sudo systemctl stop drbd.service', 'sudo systemctl status drbd.service || true'],
        {
          why: 'Pacemaker starts it. systemctl status exits with 3 for a stopped service, which would abort a script.',
        },
      ),
    ],
  };
}

function corosync(settings: Settings): PlanSection {
  return {
    title: 'Corosync',
    articleSection: section.corosync,
    steps: [
      file(servers, '/etc/corosync/corosync.conf', periodFiles.corosyncConf(settings)),
      run(servers, 'Start Pacemaker, and Corosync with it', [
        ...(flagSetting(settings, 'autostart') ? ['sudo systemctl enable pacemaker.service'] : []),
        'sudo systemctl start pacemaker.service',
        'sudo systemctl status pacemaker.service',
      ]),
      run(['nfs01'], 'Check that both nodes are online', ['sudo crm_mon -1']),
    ],
  };
}

function pacemaker(settings: Settings): PlanSection {
  return {
    title: 'Pacemaker',
    articleSection: section.pacemaker,
    steps: [
      run(['nfs01'], 'Set properties and defaults', pcs.propertyCommands(settings)),
      run(['nfs01'], 'Write the configuration into a file', ['sudo pcs cluster cib output.cib']),
      run(['nfs01'], 'Add DRBD', [pcs.drbdCommand(settings)]),
      run(['nfs01'], 'Add file system, address, NFS server and export', pcs.groupCommands(settings)),
      run(['nfs01'], 'Make a group of them', [pcs.groupAddCommand(settings)]),
      run(['nfs01'], 'Tie the group to the master', [
        'sudo pcs -f output.cib constraint colocation add master drbd-master with group-nfs INFINITY',
        'sudo pcs -f output.cib constraint order promote drbd-master then start group-nfs',
      ]),
      ...(fences(settings)
        ? [
            ...fenceAgentSteps(servers),
            run(['nfs01'], 'Add a fence device for each server', pcs.fenceCommands(servers)),
          ]
        : []),
      run(['nfs01'], 'Apply it', ['sudo pcs cluster cib-push output.cib']),
      run(['nfs01'], 'Check that everything has started', ['sudo pcs status']),
    ],
  };
}

function clients(settings: Settings): PlanSection {
  const options = textSetting(settings, 'nfs.mountOptions');
  const mount = `sudo mount -t nfs nfsvip:/drbd/nfs/nfsroot /mnt${options === '' ? '' : ` -o ${options}`}`;
  const write = 'uname -n | sudo tee /mnt/$(uname -n)';
  return {
    title: 'Mounting on the clients',
    articleSection: section.clients,
    steps: [
      run(['sv01'], 'Mount and write on sv01', [mount, write]),
      run(['sv02'], 'Mount and write on sv02', [mount, write]),
      run(['sv01'], 'Read what sv02 wrote', ['cat /mnt/sv02']),
      run(['sv02'], 'Read what sv01 wrote', ['cat /mnt/sv01']),
    ],
  };
}

function cloned(settings: Settings): PlanSection {
  const commands = pcs.cloneNfsCommands(settings);
  return {
    title: 'An NFS server on both nodes',
    articleSection: section.cloned,
    text: 'The article also has two variants with a cloned NFS server. Select them with nfsserver=cloned or nfsserver=cloned-subdir.',
    steps: commands.length === 0 ? [] : [run(['nfs01'], 'Let the NFS server run on both nodes', commands)],
  };
}

/**
 * Returns DRBD's `disk` and `handlers` sections if the settings ask for a resync rate or fencing. The article
 * has neither.
 */
function diskAndHandlers(rateMib: number, fencing: DrbdFencing): string {
  const rate = rateMib === 0 ? '' : `resync-rate ${rateMib}M; c-plan-ahead 0; `;
  if (fencing === 'dont-care') return rate === '' ? '' : `    disk { ${rate}}\n`;
  const handlers = Object.entries(pacemakerHandlers).map(
    ([event, command]) => `        ${event} "${command}";\n`,
  );
  return `    disk { ${rate}fencing ${fencing}; }\n    handlers {\n${handlers.join('')}    }\n`;
}

/** The article's files, verbatim except where a setting changes them. */
const periodFiles = {
  hosts: `127.0.0.1     localhost localhost.localdomain localhost4 localhost4.localdomain4
::1           localhost localhost.localdomain localhost6 localhost6.localdomain6
192.168.33.11 sv01
192.168.33.12 sv02
192.168.33.21 nfs01
192.168.33.22 nfs02
192.168.33.20 nfsvip
`,

  resource: (settings: Settings): string => `resource nfs
{
    protocol ${textSetting(settings, 'drbd.protocol')};
    device /dev/drbd0;
    meta-disk internal;
${diskAndHandlers(numberSetting(settings, 'drbd.resyncRate'), drbdFencing(settings))}
    on nfs01 {
        address 192.168.33.21:7791;
        disk /dev/loop0;
    }

    on nfs02 {
        address 192.168.33.22:7791;
        disk /dev/loop0;
    }
}
`,

  corosyncConf: (settings: Settings): string => `totem {
    version: 2
    crypto_cipher: none
    crypto_hash: none
    token: ${numberSetting(settings, 'token')}
    rrp_mode: active
    transport: udpu

    interface {
        ringnumber: 0
        bindnetaddr: 192.168.33.0
        mcastaddr: 239.255.1.1
        mcastport: 5405
    }
}

logging {
    timestamp: on
    debug: off
    to_stderr: no
    to_syslog: no
    to_logfile: yes
    logfile: /var/log/cluster/corosync.log
}

nodelist {
    node {
        ring0_addr: 192.168.33.21
        nodeid: 1
    }
    node {
        ring0_addr: 192.168.33.22
        nodeid: 2
    }
}

quorum {
    provider: corosync_votequorum
    two_node: 1
}
`,
} as const;
