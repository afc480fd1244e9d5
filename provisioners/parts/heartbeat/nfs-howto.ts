import type { Topology } from '../../../lab/machines/topology.ts';
import type { PlanSection, PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Secrets, Setting, Settings } from '../../../lab/stack.ts';
import { drbdResourceStep, whileMounted, type DrbdOptions } from '../cluster/drbd-steps.ts';
import { metaDiskMib } from '../cluster/drbd.ts';
import type { LoopDisk } from '../cluster/loop-disk.ts';
import { common, first, second, servers } from '../cluster/machines.ts';
import { file, packages, run, wait } from '../guest/steps.ts';
import { systemOf } from '../guest/system.ts';
import { nfsScopeStep, unusedNfsUnits } from '../nfs/nfs-server.ts';
import { authKeysStep, haCfOf, haResourcesStep, awaitPeers, startClusterSteps } from './heartbeat-steps.ts';
import { dopdFencing, dopdSteps } from './safeguards.ts';
import { autoFailbackSetting, timeSettings } from './settings.ts';
import type { NfsTimes } from '../../../lab/software/nfs/timers.ts';
import { nfsResourceScript, nfsUnits } from '../../../lab/software/nfs/resource-script.ts';

/** The NFS, DRBD and heartbeat setup that the stacks heartbeat-sarge and heartbeat-etch-iscsi share. */

export const howtoLayout = {
  ...common,
  resource: 'r0',
  drbdPort: 7788,
  dataImage: '/var/lib/lab/drbd-r0.img',
  metaImage: '/var/lib/lab/drbd-meta.img',
  mountPoint: '/data',
  snapshotMountOptions: '-t ext4',
  exported: '/data/export',
  /** Folder below the export for files of the clients. */
  recordsFolder: 'lab',
  haLog: '/var/log/ha-log',
} as const;

const { device, exported, mountPoint, network, recordsFolder, resource, service } = howtoLayout;

const notInArticleNote = ' The article does not set it; the period edition writes it only if you change it.';

export const heartbeatSettings: readonly Setting[] = [
  ...timeSettings({ keepalive: 2, deadtime: 10 }),
  ...timeSettings({ warntime: 0, initdead: 30 }, notInArticleNote),
  autoFailbackSetting(
    true,
    ' The period edition writes it only if it is off; heartbeat fails back by default.',
  ),
];

export function nfsServerSection(articleSection: string, settings: Settings, times: NfsTimes): PlanSection {
  const unused = unusedNfsUnits(settings);
  const stop = [
    ['systemctl disable --no-reload nfs-server.service nfs-client.target nfs-blkmap.service', ...unused],
    ['systemctl stop nfs-client.target nfs-blkmap.service', ...nfsUnits, ...unused],
  ].map((words) => words.join(' '));
  const conf = `[nfsd]
threads=8
lease-time=${times.leaseSeconds}
grace-time=${times.graceSeconds}
vers3=y
vers4=y
vers4.1=y
vers4.2=y

# Clients hold their locks with the service address: notices of a restart must come from it, at every takeover.
[sm-notify]
outgoing-addr=${service}
force=1
`;
  return {
    title: 'NFS server',
    articleSection,
    text: 'Both servers have the same configuration. heartbeat starts the NFS server on one of them.',
    steps: [
      packages(servers, ['nfs-kernel-server', 'nfs-common']),
      run(servers, 'Stop NFS, and do not start it at boot', stop, {
        why: 'At boot, nfs-client.target would notify clients of a restart before the replicated lock state is mounted. rpcbind keeps running.',
      }),
      // A fixed fsid keeps file handles valid whatever device number the file system has on the other server.
      file(
        servers,
        '/etc/exports',
        `${exported} ${network}(rw,no_root_squash,sync,no_subtree_check,fsid=1)\n`,
      ),
      file(servers, '/etc/nfs.conf.d/lab.conf', conf),
      nfsScopeStep(
        'After a failover, NFSv4.1 clients reclaim their state only if the server has the same name as before.',
      ),
      run(servers, 'Reload systemd', ['systemctl daemon-reload']),
    ],
  };
}

export function metaDisk(deviceMib: number): LoopDisk {
  return { device: '/dev/loop1', image: howtoLayout.metaImage, sizeMib: metaDiskMib(deviceMib) };
}

export function drbdSection(
  articleSection: string,
  machines: Topology,
  settings: Settings,
  backing: Pick<DrbdOptions, 'disk'> = {},
): PlanSection {
  return {
    title: 'DRBD',
    articleSection,
    text: 'The kernel already has the module of DRBD 8.4, in which some options of DRBD 0.7 have new names and places.',
    steps: [
      packages(servers, ['drbd-utils']),
      drbdResourceStep(machines, settings, howtoLayout, {
        ...backing,
        metaDisk: '/dev/loop1',
        // recommended=on adds -n. Without it, halt syncs the disks and hangs: DRBD blocks writes until this
        // handler returns.
        init: { inconsistentCommand: settings['recommended'] === true ? 'halt -f -f -n' : 'halt -f -f' },
        activityLogExtents: 257,
        ...dopdFencing(settings),
      }),
    ],
  };
}

export const nfsStateText =
  '/var/lib/nfs records mounts and locks. It is kept on the replicated device, so that it moves with the service.';

/**
 * Creates the export on the replicated device, and moves /var/lib/nfs there.
 * @param extra what else to do while the device is mounted on the first server
 */
export function nfsStateSteps(
  extra: { title?: string; commands?: readonly string[]; timeoutMs?: number } = {},
): PlanStep[] {
  const { title = 'Create the export and move /var/lib/nfs', commands = [], ...limit } = extra;
  const link = ['rm -rf /var/lib/nfs', `ln -s ${mountPoint}/nfs /var/lib/nfs`];
  return [
    run(servers, `Create ${mountPoint}`, [`mkdir -p ${mountPoint}`]),
    run(
      [first],
      title,
      whileMounted(howtoLayout, 'ext4', [
        `mv /var/lib/nfs ${mountPoint}/nfs`,
        `ln -s ${mountPoint}/nfs /var/lib/nfs`,
        `mkdir -p ${exported}/${recordsFolder}`,
        ...commands,
      ]),
      { why: 'statd runs as the owner of these files, and mv preserves it.', onReplacement: link, ...limit },
    ),
    run([second], 'Link /var/lib/nfs to the same place', link, { onReplacement: link }),
  ];
}

/**
 * Installs, configures and starts heartbeat.
 * @param extra resources that start after the NFS server
 */
export function heartbeatSteps(
  machines: Topology,
  nic: string,
  settings: Settings,
  secrets: Secrets,
  extra: readonly string[] = [],
): PlanStep[] {
  return [
    packages(servers, ['heartbeat']),
    file(servers, '/etc/ha.d/ha.cf', haCfOf(machines, settings, `bcast ${nic}`)),
    haResourcesStep(
      [
        ['IPaddr', `${service}/24/${nic}`],
        ['drbddisk', resource],
        ['Filesystem', device, mountPoint, 'ext4'],
        ['nfs-kernel-server'],
        ...extra.map((name) => [name]),
      ],
      'The order is that of the article. ext4 replaces ext3, which no longer has a kernel driver of its own.',
    ),
    ...dopdSteps(servers, settings),
    authKeysStep(servers, secrets),
    file(
      servers,
      '/etc/ha.d/resource.d/nfs-kernel-server',
      nfsResourceScript(systemOf(settings).name !== 'debian-12'),
      {
        mode: 0o755,
        why: 'heartbeat uses this script instead of the one in /etc/init.d, which never reports "running" and leaves statd and nfsdcld running, so that the device cannot be unmounted.',
      },
    ),
    ...startClusterSteps(servers),
  ];
}

/**
 * Waits until the first server runs the service, including the `extra` resources, and the second server holds
 * no resources.
 */
export function checkSection(
  articleSection: string,
  nic: string,
  extra: readonly string[] = [],
): PlanSection {
  const addresses = `ip -4 -o addr show dev ${nic}`;
  const hasAddress = `${addresses} | grep -q ' ${service}/'`;
  const serves = [
    hasAddress,
    `grep -q '^${device} ${mountPoint} ' /proc/mounts`,
    ...['nfs-kernel-server', ...extra].map((name) => `/etc/ha.d/resource.d/${name} status`),
  ].join(' && ');
  const isIdle = `! ${hasAddress} && ! grep -q '^${device} ' /proc/mounts`;
  return {
    title: 'Check the cluster',
    articleSection,
    text: `${first} must have the service address and ${mountPoint}; ${second} must have neither.`,
    steps: [
      ...awaitPeers(),
      wait([first], 'the service to run', `${addresses}; cat /proc/fs/nfsd/threads; ${serves}`, {
        timeoutMs: 300_000,
      }),
      wait([second], 'the standby to be idle', `cat /proc/drbd; ${isIdle}`),
    ],
  };
}
