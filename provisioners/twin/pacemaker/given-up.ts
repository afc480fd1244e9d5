import { resourcesOf, startedBefore } from '../../../lab/own-cluster/resources.ts';
import { placeText } from '../../../lab/own-cluster/source.ts';
import type { Hopeless } from '../../../lab/stack/plans/plan.ts';
import { statusCommand } from '../../parts/pacemaker/pacemaker-status.ts';
import { idleCommand } from '../../parts/pacemaker/pacemaker-steps.ts';
import type { Layout } from '../layout.ts';

/**
 * Finds a failure that Pacemaker does not get over. "Not configured" (6) is fatal on every server, and counts if the service address
 * needs the resource. Any failed start counts too, but only once the cluster is idle with all servers online, because fencing a server
 * clears its failures.
 * @param retries a failure-timeout may clear a failure before the wait ends
 */
export function givenUp({ configuration, address }: Layout, retries: boolean): Hopeless {
  const needed = [address, ...startedBefore(configuration, address)].map(({ id }) => id);
  return async ({ seen, ask }) => {
    if (!/Failed \w+ Actions|UNCLEAN|OFFLINE/.test(seen)) return undefined;
    const status = (await ask(`${idleCommand}; ${statusCommand}`)) ?? '';
    const isSettled =
      status.includes('S_IDLE') && !/ online="false"| (?:unclean|pending)="true"/.test(status);
    const [, id, node = ''] =
      [...status.matchAll(/<failure op_key="([^"]+)_[a-z]+_\d+" node="([^"]+)".*/g)].find(
        ([failure, id = '']) =>
          (failure.includes(' exitcode="6"') && needed.includes(id)) ||
          (failure.includes(' task="start"') && isSettled),
      ) ?? [];
    if (id === undefined || retries) return undefined;
    const at = resourcesOf(configuration).find((each) => each.id === id)?.at;
    return {
      reason: `Pacemaker cannot start ${id}${at ? ` (${placeText(at)})` : ''} on ${node}`,
      resource: id,
    };
  };
}
