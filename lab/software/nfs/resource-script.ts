import { guestProgram } from '../../util/programs/guest-program.ts';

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
