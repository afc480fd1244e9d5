import type { Judgement } from '../../check.ts';
import { lacksReplicas } from '../../results/cluster/twin-facts.ts';
import { onlyConnects, type RunRecord } from '../../results/record.ts';
import { isFromReplica } from '../../results/state/replica-state.ts';

/**
 * Returns `unknown` if the cluster may have replicas whose roles lab has not seen. The service address does not
 * show them: it can stay where it is while a second server becomes primary.
 */
export function unseenRoles(record: RunRecord): Judgement | undefined {
  const { tenures, events, cluster, twin } = record;
  const addresses = cluster.services.flatMap((service) => service.addresses);
  const seesRoles = tenures.some(({ of, subject = '' }) => of === 'replica' && !addresses.includes(subject));
  if (seesRoles || events.some(isFromReplica) || lacksReplicas(twin) || onlyConnects(record))
    return undefined;
  return { verdict: 'unknown', message: 'lab could not see which server was primary' };
}
