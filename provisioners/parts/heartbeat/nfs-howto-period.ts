import type { PlanSection, PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Settings } from '../../../lab/stack.ts';
import { flagSetting, numberSetting } from '../../../lab/stack/settings.ts';
import { file, packages, run } from '../guest/steps.ts';
import { timerDirective } from './heartbeat-steps.ts';

/**
 * For the historical edition (`period`): the commands and files that the articles of heartbeat-sarge and
 * heartbeat-etch-iscsi have in common.
 */

export function timeSection(servers: readonly string[], articleSection: string): PlanSection {
  return {
    title: 'Synchronising the system time',
    articleSection,
    steps: [packages(servers, ['ntp', 'ntpdate']), run(servers, 'Compare the time', ['date'])],
  };
}

/** @param network the address of the /24 network that may mount the export */
export function nfsSteps(servers: readonly string[], network: string): PlanStep[] {
  const exports = `/data/export/ ${network}/255.255.255.0(rw,no_root_squash,no_all_squash,sync)\n`;
  return [
    packages(servers, ['nfs-kernel-server']),
    run(
      servers,
      'Do not start NFS at boot',
      ['update-rc.d -f nfs-kernel-server remove', 'update-rc.d -f nfs-common remove'],
      { why: 'heartbeat starts and controls NFS.' },
    ),
    file(servers, '/etc/exports', exports),
  ];
}

/** Installs the sources of DRBD, builds the module on the same servers, and writes drbd.conf. */
export function drbdInstallSection(articleSection: string, sources: PlanStep, conf: PlanStep): PlanSection {
  const build = run(sources.nodes, 'Build the module', [
    'cd /usr/src/',
    'tar xvfz drbd0.7.tar.gz',
    'cd modules/drbd/drbd',
    'make',
    'make install',
  ]);
  return { title: 'Installing DRBD', articleSection, steps: [sources, build, conf] };
}

/** `label` is what the comments in drbd.conf call the server. */
type DrbdHost = Record<'name' | 'label' | 'address', string>;

/** Returns the drbd.conf of both articles, with the whitespace of the heartbeat-sarge article. */
export function howtoDrbdConf(
  protocol: string,
  rateMib: number,
  disk: string,
  [one, other]: readonly [DrbdHost, DrbdHost],
): string {
  return `resource r0 {

 protocol ${protocol};
 incon-degr-cmd "halt -f";

 startup {
    degr-wfc-timeout 120;    # 2 minutes.
  }

  disk {
    on-io-error   detach;
  }

  net {

  }

  syncer {

    rate ${rateMib}M;

    group 1;

    al-extents 257;
  }

 on ${one.name} {                # ** EDIT ** the hostname of ${one.label} (uname -n)
   device     /dev/drbd0;        #
   disk       ${disk};         # ** EDIT ** data partition on ${one.label}
   address    ${one.address}:7788; # ** EDIT ** IP address on ${one.label}
   meta-disk  /dev/sda7[0];      # ** EDIT ** 128MB partition for DRBD on ${one.label}
  }

 on ${other.name} {                # ** EDIT ** the hostname of ${other.label} (uname -n)
   device    /dev/drbd0;         #
   disk      ${disk};          # ** EDIT ** data partition on ${other.label}
   address   ${other.address}:7788;  # ** EDIT ** IP address on ${other.label}
   meta-disk /dev/sda7[0];       # ** EDIT ** 128MB partition for DRBD on ${other.label}
  }

}
`;
}

/** Moves /var/lib/nfs to the replicated device, which must already have an ext3 file system. */
export function nfsStateSteps(servers: readonly [first: string, second: string]): PlanStep[] {
  const [first, second] = servers;
  return [
    run([...servers], 'Create /data', ['mkdir /data']),
    run([first], 'Move /var/lib/nfs and create the export', [
      'mount -t ext3 /dev/drbd0 /data',
      'mv /var/lib/nfs/ /data/',
      'ln -s /data/nfs/ /var/lib/nfs',
      'mkdir /data/export',
      'umount /data',
    ]),
    run([second], 'Point /var/lib/nfs at the same place', [
      'rm -fr /var/lib/nfs/',
      'ln -s /data/nfs/ /var/lib/nfs',
    ]),
  ];
}

/**
 * Installs, configures and starts heartbeat. `files.haCfEnd` holds the last lines of ha.cf: the media and the
 * nodes.
 */
export function heartbeatSection(
  servers: readonly string[],
  articleSection: string,
  settings: Settings,
  files: { haCfEnd: readonly string[]; haresources: string },
): PlanSection {
  return {
    title: 'Installing and configuring heartbeat',
    articleSection,
    steps: [
      packages(servers, ['heartbeat']),
      file(servers, '/etc/heartbeat/ha.cf', haCf(settings, files.haCfEnd)),
      file(servers, '/etc/heartbeat/haresources', files.haresources),
      file(servers, '/etc/heartbeat/authkeys', 'auth 3\n3 md5 somerandomstring\n', { mode: 0o600 }),
      run(servers, 'Make the key readable only by root', ['chmod 600 /etc/heartbeat/authkeys']),
      run(servers, 'Start DRBD and heartbeat', ['/etc/init.d/drbd start', '/etc/init.d/heartbeat start']),
    ],
  };
}

/**
 * Returns the articles' ha.cf, with their comments. A directive that the articles lack is added only if its
 * setting differs from the stack's default.
 */
function haCf(settings: Settings, end: readonly string[]): string {
  const line = (name: string): string => timerDirective(settings, name);
  return [
    'logfacility     local0',
    line('keepalive'),
    '#deadtime 30 # USE THIS!!!',
    line('deadtime'),
    ...(numberSetting(settings, 'warntime') === 0 ? [] : [line('warntime')]),
    ...(numberSetting(settings, 'initdead') === 30 ? [] : [line('initdead')]),
    ...(flagSetting(settings, 'autoFailback') ? [] : ['auto_failback off']),
    ...end,
    '',
  ].join('\n');
}
