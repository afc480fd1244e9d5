import type { Between } from '../../lab/faults/partition.ts';
import { nodeNamed } from '../../lab/machines/topology.ts';
import { hasModel, type BasicStage } from '../../lab/scenario.ts';

type Traffic = 'service' | 'replication' | 'heartbeat' | 'quorum';

/**
 * Returns the networks of a machine that carry these kinds of traffic. Without a model of the cluster, any may,
 * even Vagrant's own. That one comes last, because it carries lab's SSH too.
 */
export function networksFor(stage: BasicStage, machine: string, ...traffic: Traffic[]): string[] {
  const known = stage.faultTargets?.().networks;
  const networks =
    known === undefined
      ? nodeNamed(stage.topology.nodes, machine)
          .nics.map(({ network }) => network)
          .toReversed()
      : traffic.flatMap((each) => known[each] ?? []);
  return [...new Set(networks)];
}

/** Returns the guest's name for the first NIC besides eth0, on which lab logs in; without one, that of eth0. */
export function firstNicOf({ topology }: BasicStage, machine: string): string {
  const { nics } = nodeNamed(topology.nodes, machine);
  const nic = nics.find(({ name }) => name !== 'eth0') ?? nics[0];
  return nic?.guestName ?? nic?.name ?? '';
}

/** Returns the way that a server's replication takes. Without a model, that is every way to another server. */
export function replicationLinkOf(stage: BasicStage, server: string): Between {
  const peer = hasModel(stage) ? stage.peerOf(server) : stage.servers.filter((each) => each !== server);
  return { networks: networksFor(stage, server, 'replication'), peer };
}
