import type { WriterData } from '../../lab/probe.ts';
import type { ReadBackResult } from '../../lab/stack.ts';
import { printFromReplica, withReplicas } from '../parts/cluster/read-back.ts';
import type { Reachable } from '../parts/cluster/servers.ts';
import { readByClients } from '../parts/web/web-clients.ts';
import { layout, onServer, web } from './layout.ts';
import { active } from './server-state.ts';

const replicated = { ...layout, copyMount: '-t ext4', onServer };

/**
 * Reads the writers' files by the other clients over HTTP, and from both replicas. The writers must have stopped.
 * @throws RigError when a client cannot read
 */
export async function readBack(
  lab: Reachable,
  writers: readonly WriterData[],
  signal: AbortSignal,
): Promise<ReadBackResult> {
  const byClients = await readByClients(lab, web, writers, signal);
  const script = printFromReplica(writers, replicated);
  return await withReplicas(byClients, {
    lab,
    active: await active(lab),
    writers,
    replicated,
    script,
    signal,
  });
}
