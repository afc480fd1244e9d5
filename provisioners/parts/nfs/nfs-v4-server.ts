import type { PlanStep } from '../../../lab/plans/plan.ts';
import type { Settings } from '../../../lab/stack.ts';
import { file, run } from '../guest/steps.ts';
import type { ClientState } from './nfs-client.ts';
import { nfsScopeDropIn, unusedNfsUnits } from './nfs-server.ts';

interface Nfs4Server {
  /** The name that both servers give to their clients. */
  scope: string;
  /** Where nfsdcld lists the clients; on the replicated disk. */
  clientsDirectory: string;
  state: ClientState;
}

/** Sets up an NFSv4 server that Pacemaker starts, and whose clients keep their locks when it moves. */
export function nfs4ServerSteps(
  servers: readonly string[],
  settings: Settings,
  server: Nfs4Server,
): PlanStep[] {
  const unwanted = 'rpc-statd.service rpc-statd-notify.service rpcbind.service rpcbind.socket';
  const idle = [
    'nfs-server.service nfs-client.target nfs-blkmap.service nfsdcld.service',
    ...unusedNfsUnits(settings),
  ].join(' ');
  const initScript = '/etc/init.d/nfs-kernel-server';
  return [
    run(servers, 'Stop NFS, and do not start it at boot', [
      `systemctl disable --no-reload ${idle}`,
      `systemctl mask --no-reload ${unwanted}`,
      `systemctl daemon-reload`,
      `systemctl stop ${idle} ${unwanted}`,
    ]),
    file(servers, '/etc/nfs.conf.d/lab.conf', nfsConf(server), {
      why: 'nfsdcld records which clients may reclaim their locks. The next server needs this record.',
    }),
    file(servers, '/etc/systemd/system/nfs-server.service.d/lab.conf', nfsScopeDropIn(server.scope), {
      why: 'After a failover, clients reclaim their locks only if the server has the same name as before.',
    }),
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

/** nfs.conf(5). */
function nfsConf({ state, clientsDirectory }: Nfs4Server): string {
  return [
    '[nfsd]',
    'threads=8',
    'vers3=n',
    `lease-time=${state.leaseSeconds}`,
    `grace-time=${state.graceSeconds}`,
    '',
    '[nfsdcld]',
    `storagedir=${clientsDirectory}`,
    '',
  ].join('\n');
}
