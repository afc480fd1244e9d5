import { hasReplicas, noFaultTargetsMessage, type FaultTargets } from '../../lab/stack/fault-targets.ts';
import type { Scenario } from '../../lab/scenario.ts';

type Cluster = Parameters<NonNullable<Scenario['unsuited']>>[0];

export function withoutFaultTargets({ stack, edition, settings }: Cluster): string | undefined {
  return stack.anatomy(edition, settings) === undefined ? noFaultTargetsMessage(stack, edition) : undefined;
}

/** Rejects clusters without fault targets, and those for which `reason` returns a text. */
export function skippedWhere(
  reason: (targets: FaultTargets, cluster: Cluster) => string | undefined,
): NonNullable<Scenario['unsuited']> {
  return (cluster) => {
    const targets = cluster.stack.anatomy(cluster.edition, cluster.settings);
    return targets === undefined ? withoutFaultTargets(cluster) : reason(targets, cluster);
  };
}

/** Rejects clusters with a shared disk or no disk. For scenarios that test replication. */
export const withoutReplicas = skippedWhere((targets) =>
  hasReplicas(targets)
    ? undefined
    : targets.sharedDisk === undefined
      ? 'it has no disk'
      : 'it has a shared disk instead of replicas',
);

/** Also rejects clusters whose clients write nothing. For scenarios that test the clients' data or a disk. */
export function withoutReplicatedWrites(cluster: Cluster): string | undefined {
  const onlyConnects = (): boolean => cluster.stack.workload(cluster.settings).kind === 'connect';
  return withoutReplicas(cluster) ?? (onlyConnects() ? 'its clients write nothing' : undefined);
}

export function serverCount({ stack, edition, settings }: Cluster): number {
  return stack.topology(edition, settings).nodes.filter(({ role }) => role === 'server').length;
}
