import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Settings } from '../../../lab/stack.ts';
import { guestProgram } from '../../../lab/util/programs/guest-program.ts';
import { common, servers } from '../cluster/machines.ts';
import { file, run } from '../guest/steps.ts';
import { systemOf } from '../guest/system.ts';
import type { NfsTimes } from '../../../lab/software/nfs/timers.ts';

/**
 * Writes a drop-in of nfs-server.service. NFSv4.1 clients compare the server's scope, which the kernel takes
 * from the host name of the process that starts nfsd (RFC 8881, 2.10.4); both servers must present the same
 * name, or clients refuse to reclaim.
 */
export function nfsScopeStep(why: string): PlanStep {
  const dropIn = [
    '[Service]',
    'ExecStart=',
    `ExecStart=/usr/bin/unshare --uts /bin/sh -c 'hostname nfs.${common.domain} && exec /usr/sbin/rpc.nfsd'`,
    '',
  ].join('\n');
  return file(servers, '/etc/systemd/system/nfs-server.service.d/lab.conf', dropIn, { why });
}

/** Units that keep files of /var/lib/nfs open; none may run while the replicated device moves. */
export const nfsUnits = [
  'nfs-server.service',
  'nfs-mountd.service',
  'nfs-idmapd.service',
  'nfsdcld.service',
  'rpc-statd-notify.service',
  'rpc-statd.service',
] as const;

/**
 * Returns the units to disable: nfs-server.service starts them, but they are needed only to re-export NFS
 * mounts. fsidd(8), new in Debian 13, would keep a file in /var/lib/nfs open.
 */
export function unusedNfsUnits(settings: Settings): string[] {
  return systemOf(settings).name === 'debian-12' ? [] : ['fsidd.service'];
}

/**
 * Returns /etc/ha.d/resource.d/nfs-kernel-server, which heartbeat prefers to the init script of that name.
 * The init script of Debian 12 calls systemctl, whose `status` never prints "running", and whose `stop`
 * leaves statd and nfsdcld running with files open on the replicated file system, so that it cannot be
 * unmounted.
 * @param keepsClients whether to preserve statd's list of clients during a stop. Since Linux 6.4, lockd
 *   clears the list when it stops, so the next server would not ask the clients to reclaim their locks
 */
export function nfsResourceScript(keepsClients = false): string {
  const stop = `systemctl stop ${nfsUnits.join(' ')} || exit 1`;
  const stopKeepingClients = [
    'rm -rf /run/nfs-clients',
    'cp -a /var/lib/nfs/sm /run/nfs-clients 2>/dev/null',
    stop,
    '[ ! -d /run/nfs-clients ] || cp -a /run/nfs-clients/. /var/lib/nfs/sm',
  ];
  return guestProgram(new URL('nfs-resource.sh', import.meta.url), {
    stop: keepsClients ? stopKeepingClients.join('\n\t') : stop,
  });
}

/**
 * Sets up an NFSv4 server that Pacemaker starts, and whose clients keep their locks when it moves.
 * @param clientsDirectory where nfsdcld lists the clients; on the replicated disk
 */
export function nfs4ServerSteps(settings: Settings, state: NfsTimes, clientsDirectory: string): PlanStep[] {
  const conf = `[nfsd]
threads=8
vers3=n
lease-time=${state.leaseSeconds}
grace-time=${state.graceSeconds}

[nfsdcld]
storagedir=${clientsDirectory}
`;
  const maskedUnits = 'rpc-statd.service rpc-statd-notify.service rpcbind.service rpcbind.socket';
  const disabledUnits = [
    'nfs-server.service nfs-client.target nfs-blkmap.service nfsdcld.service',
    ...unusedNfsUnits(settings),
  ].join(' ');
  const initScript = '/etc/init.d/nfs-kernel-server';
  return [
    run(servers, 'Stop NFS, and do not start it at boot', [
      `systemctl disable --no-reload ${disabledUnits}`,
      `systemctl mask --no-reload ${maskedUnits}`,
      `systemctl daemon-reload`,
      `systemctl stop ${disabledUnits} ${maskedUnits}`,
    ]),
    file(servers, '/etc/nfs.conf.d/lab.conf', conf, {
      why: 'nfsdcld records which clients may reclaim their locks. The next server needs this record.',
    }),
    nfsScopeStep(
      'After a failover, clients reclaim their locks only if the server has the same name as before.',
    ),
    run(
      servers,
      'Let Pacemaker control NFS through systemd',
      [
        `dpkg-statoverride --list ${initScript} || dpkg-statoverride --update --add root root 0644 ${initScript}`,
        'systemctl daemon-reload',
      ],
      {
        why: 'While the init script is executable, the resource agent prefers it. It leaves nfsdcld running, so that the replicated disk cannot be unmounted.',
      },
    ),
  ];
}
