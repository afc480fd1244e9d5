import type { PlanStep } from '../../../lab/plans/plan.ts';
import { common } from '../cluster/machines.ts';
import { file, packages, run, wait } from '../guest/steps.ts';
import { exportsFile, nfsConf, nfsResourceScript, nfsScopeDropIn, nfsUnits } from './nfs-server.ts';

/** Steps of clusters in which heartbeat moves an NFS server. */

interface Exported {
  resource: string;
  mountPoint: string;
  exported: string;
  /** Folder for files of the clients, below the export. */
  recordsFolder: string;
}

const { device, service } = common;

/** Installs and configures the NFS server, and leaves it to heartbeat to start it. */
export function nfsServerSteps(
  servers: readonly string[],
  exported: string,
  { domain, leaseTime, graceTime }: { domain: string; leaseTime: number; graceTime: number },
  unusedUnits: readonly string[],
): PlanStep[] {
  return [
    packages(servers, ['nfs-kernel-server', 'nfs-common']),
    run(
      servers,
      'Stop NFS, and do not start it at boot',
      [
        [
          'systemctl disable --no-reload nfs-server.service nfs-client.target nfs-blkmap.service',
          ...unusedUnits,
        ].join(' '),
        ['systemctl stop nfs-client.target nfs-blkmap.service', ...nfsUnits, ...unusedUnits].join(' '),
      ],
      {
        why: 'nfs-client.target would tell clients about a restart at boot, before the locks are there. rpcbind keeps running.',
      },
    ),
    file(servers, '/etc/exports', exportsFile(exported, '192.168.33.0/24')),
    file(
      servers,
      '/etc/nfs.conf.d/lab.conf',
      nfsConf({ threads: 8, leaseTime, graceTime, serviceAddress: service }),
    ),
    file(servers, '/etc/systemd/system/nfs-server.service.d/lab.conf', nfsScopeDropIn(`nfs.${domain}`), {
      why: 'After a failover, NFSv4.1 clients reclaim their state only if the server has the same name as before.',
    }),
    run(servers, 'Reload systemd', ['systemctl daemon-reload']),
  ];
}

/**
 * Creates the export on the replicated device, and moves /var/lib/nfs there.
 * @param further what else to do while the device is mounted on the first server
 */
export function nfsStateSteps(
  servers: readonly string[],
  { resource, mountPoint, exported, recordsFolder }: Exported,
  further: { title?: string; commands?: readonly string[]; timeoutMs?: number } = {},
): PlanStep[] {
  const [first = '', second = ''] = servers;
  const { title = 'Create the export and move /var/lib/nfs', commands = [], ...limit } = further;
  const link = ['rm -rf /var/lib/nfs', `ln -s ${mountPoint}/nfs /var/lib/nfs`];
  return [
    run(servers, `Create ${mountPoint}`, [`mkdir -p ${mountPoint}`]),
    run(
      [first],
      title,
      [
        `mount -t ext4 ${device} ${mountPoint}`,
        `mv /var/lib/nfs ${mountPoint}/nfs`,
        `ln -s ${mountPoint}/nfs /var/lib/nfs`,
        `mkdir -p ${exported}/${recordsFolder}`,
        ...commands,
        `umount ${mountPoint}`,
        `drbdadm secondary ${resource}`,
      ],
      { why: 'mv keeps the owner of the files, as which statd runs.', onReplacement: link, ...limit },
    ),
    run([second], 'Link /var/lib/nfs to the same place', link, { onReplacement: link }),
  ];
}

/** Installs the script with which heartbeat starts and stops the NFS server. */
export function nfsResourceStep(servers: readonly string[]): PlanStep {
  return file(servers, '/etc/ha.d/resource.d/nfs-kernel-server', nfsResourceScript(), {
    mode: 0o755,
    why: 'heartbeat uses this script instead of the one in /etc/init.d, which never reports "running" and leaves statd and nfsdcld running, so that the device cannot be unmounted.',
  });
}

/**
 * Waits until the first server serves and the second one holds nothing.
 * @param further shell commands that must succeed on the first server too
 */
export function nfsServesSteps(
  [first = '', second = '']: readonly string[],
  { nic, mountPoint }: { nic: string; mountPoint: string },
  further: readonly string[] = [],
): PlanStep[] {
  const addresses = `ip -4 -o addr show dev ${nic}`;
  return [
    wait(
      [first],
      'the service to run',
      `${addresses}; cat /proc/fs/nfsd/threads; ` +
        [
          `${addresses} | grep -q ' ${service}/'`,
          `grep -q '^${device} ${mountPoint} ' /proc/mounts`,
          '/etc/ha.d/resource.d/nfs-kernel-server status',
          ...further,
        ].join(' && '),
      { timeoutMs: 300_000 },
    ),
    wait(
      [second],
      'the standby to hold nothing',
      `cat /proc/drbd; ! ${addresses} | grep -q ' ${service}/' && ! grep -q '^${device} ' /proc/mounts`,
    ),
  ];
}
