import type { Fault } from '../../lab/fault.ts';
import type { Stage } from '../../lab/scenario.ts';
import { lacksDisk } from '../../lab/state/cluster-state.ts';

/** Heals the disk of a server, and has DRBD use it again. A server that has booted meanwhile does that itself. */
export async function repairDisk(stage: Stage, fault: Fault, node: string): Promise<void> {
  const { replication, clearFailures } = stage.anatomy();
  await stage.heal(fault, node);
  const server = stage.state().servers[node];
  // Without events of DRBD, the disk is taken to be detached.
  if (server === undefined || Object.keys(server.replicas).length === 0 || lacksDisk(server))
    await stage.order(replication.reattach(node));
  if (server?.failed === true && clearFailures !== undefined) await stage.order(clearFailures(node));
}
