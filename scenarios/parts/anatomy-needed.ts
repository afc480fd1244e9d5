import { hasReplicas, withoutFaultTargets, type Anatomy } from '../../lab/stack/fault-targets.ts';
import type { Scenario } from '../../lab/scenario.ts';

type Cluster = Parameters<NonNullable<Scenario['unsuited']>>[0];

/** Rejects clusters whose stack does not define what faults can act on. */
export function withoutAnatomy({ stack, edition, settings }: Cluster): string | undefined {
  return stack.anatomy(edition, settings) === undefined ? withoutFaultTargets(stack, edition) : undefined;
}

/** Does the same, and also rejects clusters for which `reason` returns one. */
export function unsuitedWhere(
  reason: (anatomy: Anatomy, cluster: Cluster) => string | undefined,
): NonNullable<Scenario['unsuited']> {
  return (cluster) => {
    const anatomy = cluster.stack.anatomy(cluster.edition, cluster.settings);
    return anatomy === undefined ? withoutAnatomy(cluster) : reason(anatomy, cluster);
  };
}

/** Rejects clusters whose clients write nothing, where the question is about their data or about a disk. */
function withoutWrites(cluster: Cluster): string | undefined {
  return cluster.stack.workload(cluster.settings).kind === 'connect'
    ? 'its clients write nothing'
    : withoutAnatomy(cluster);
}

/** Rejects clusters with a shared disk or none, where the question is about replicas. */
export const withoutReplicas = unsuitedWhere((anatomy) =>
  hasReplicas(anatomy)
    ? undefined
    : anatomy.sharedDisk === undefined
      ? 'it has no disk'
      : 'it has a shared disk instead of replicas',
);

/** Rejects both kinds of cluster. */
export function withoutReplicatedWrites(cluster: Cluster): string | undefined {
  return withoutReplicas(cluster) ?? withoutWrites(cluster);
}

export function serverCount({ stack, edition, settings }: Cluster): number {
  return stack.topology(edition, settings).nodes.filter(({ role }) => role === 'server').length;
}
