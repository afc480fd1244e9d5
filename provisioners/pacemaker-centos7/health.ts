import { textSetting } from '../../lab/stack/settings.ts';
import type { Health, Settings } from '../../lab/stack.ts';
import { clientsReadEachOther } from '../parts/cluster/clients.ts';
import type { Reachable } from '../parts/cluster/servers.ts';
import { clientsMounted } from '../parts/nfs/nfs-mount-health.ts';
import { serversHealth } from '../parts/pacemaker/service-health.ts';
import { layout, recordsDirectory } from './layout.ts';
import { isIdle, look } from './server-state.ts';
import { nfsVersion } from './safeguards.ts';

/** Every condition of a healthy lab. */
export async function health(
  lab: Reachable,
  settings: Settings,
  { thorough, signal }: { thorough: boolean; signal?: AbortSignal },
): Promise<Health> {
  const servers = await serversHealth(
    lab,
    async (server) => await look(lab, server, { cluster: true, signal }),
    { names: layout, isIdle: (state) => isIdle(state, settings) },
  );
  return [
    ...servers,
    ...(thorough
      ? [
          ...(await clientsMounted(lab, mountOf(settings), signal)),
          ...(await clientsReadEachOther(lab, recordsDirectory, signal)),
        ]
      : []),
  ];
}

function mountOf(settings: Settings): Parameters<typeof clientsMounted>[1] {
  return {
    mountPoint: layout.clientMountPoint,
    version: nfsVersion(settings),
    options: textSetting(settings, 'nfs.mountOptions'),
  };
}
