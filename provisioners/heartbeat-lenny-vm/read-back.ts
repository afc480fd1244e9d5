import type { WriterData } from '../../lab/probe.ts';
import type { ReadBackResult } from '../../lab/stack.ts';
import { withReplicas } from '../parts/cluster/read-back.ts';
import type { ReplicatedFileSystem } from '../parts/cluster/replicas.ts';
import type { Reachable } from '../parts/cluster/servers.ts';
import { printFromDisk } from '../parts/vm/vm-disk.ts';
import { guestPages } from '../parts/vm/vm-guest.ts';
import { readByClients } from '../parts/web/web-clients.ts';
import { guest, layout, web } from './layout.ts';
import { active } from './server-state.ts';

export const replicated: ReplicatedFileSystem = { ...layout, copyMount: '-t ext4' };
/** The disk of the virtual machine, from the root of a replica. */
export const diskOnReplica = `.${guest.image.slice(layout.mountPoint.length)}`;

/**
 * Reads the writers' files by the other clients from the virtual machine, and from its disk on both replicas. The writers must have
 * stopped.
 * @throws RigError when a client cannot read
 */
export async function readBack(
  lab: Reachable,
  writers: readonly WriterData[],
  signal: AbortSignal,
): Promise<ReadBackResult> {
  const byClients = await readByClients(lab, web, writers, signal);
  const script = printFromDisk(
    diskOnReplica,
    writers.map(({ path }) => `${guestPages}${path}`),
  );
  return await withReplicas(byClients, {
    lab,
    active: await active(lab),
    writers,
    replicated,
    script,
    signal,
  });
}
