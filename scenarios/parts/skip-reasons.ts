import { hasReplicas, type FaultTargets } from '../../lab/stack/fault-targets.ts';
import type { Scenario } from '../../lab/scenario.ts';
import { mainWorkload } from '../../lab/stack/lookups.ts';

type Cluster = Parameters<NonNullable<Scenario['unsuited']>>[0];

/**
 * Builds a scenario's `unsuited` function, which returns why the scenario is skipped on a cluster, or
 * undefined to run it.
 */
export function skippedWhere(
  reason: (targets: FaultTargets, cluster: Cluster) => string | undefined,
): NonNullable<Scenario['unsuited']> {
  return (cluster) => reason(cluster.stack.faultTargets(cluster.settings), cluster);
}

export const skipIfNoMount = skippedWhere(({ replication }) =>
  replication.mountPoint.startsWith('/') ? undefined : 'its servers mount no file system',
);

/** Skips clusters with a shared disk or no disk. For scenarios that test replication. */
export const skipIfNoReplicas = skippedWhere((targets) =>
  hasReplicas(targets)
    ? undefined
    : targets.sharedDisk === undefined
      ? 'it has no disk'
      : 'it has a shared disk instead of replicas',
);

/**
 * Skips clusters without replicas, and those whose clients write nothing. For scenarios that test the data or
 * a disk.
 */
export function skipIfNoReplicatedWrites(cluster: Cluster): string | undefined {
  const onlyConnects = (): boolean => mainWorkload(cluster.stack, cluster.settings).kind === 'connect';
  return skipIfNoReplicas(cluster) ?? (onlyConnects() ? 'its clients write nothing' : undefined);
}

export function serverCount({ stack, settings }: Cluster): number {
  return stack.topology(settings).nodes.filter(({ role }) => role === 'server').length;
}
