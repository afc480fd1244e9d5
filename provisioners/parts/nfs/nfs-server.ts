import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Settings } from '../../../lab/stack.ts';
import { common, servers } from '../cluster/machines.ts';
import { file, run } from '../guest/steps.ts';
import { systemOf } from '../guest/system.ts';
import type { NfsTimes } from '../../../lab/software/nfs/timers.ts';
import { nfsResourceScript, nfsUnits } from '../../../lab/software/nfs/resource-script.ts';

// package.json exports this file, and stacks of users may import these names from it.
export { nfsResourceScript, nfsUnits };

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

/**
 * Returns the units to disable: nfs-server.service starts them, but they are needed only to re-export NFS
 * mounts. fsidd(8), new in Debian 13, would keep a file in /var/lib/nfs open.
 */
export function unusedNfsUnits(settings: Settings): string[] {
  return systemOf(settings).name === 'debian-12' ? [] : ['fsidd.service'];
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
