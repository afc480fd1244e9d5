// The usual occasions on which a stand-in can decide a verdict.
import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import type { Occasion } from '../../../lab/results/cluster/twin-facts.ts';

export const always: Occasion = {};

/** A server starts the service. */
export const onTakeover: Occasion = { events: ['address-added', 'promoted'] };

export const onNetworkFault: Occasion = { fault: 'network' };

/** The cluster starts or stops a resource. */
export function onActionOf({ id, agent, type }: Resource): Occasion {
  // keepalived does not log what its scripts do.
  if (agent.startsWith('script:')) return onTakeover;
  // heartbeat's log names a resource by its script, and Pacemaker's by its id.
  const name = agent.startsWith('heartbeat:') ? type : id;
  return { events: ['resource-starting', 'resource-stopping'], about: [name] };
}
