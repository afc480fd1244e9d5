import { z } from 'zod';
import type { Configuration } from '../../cluster.ts';
import type { Resource } from '../../model/resource.ts';
import { isPromotable, resourceLinesOf, resourcesOf } from '../../resources.ts';

/** The actions that a cluster manager plans together. Each action waits for those in `after`. */
export const Transition = z.array(
  z.object({
    id: z.string(),
    resource: z.string(),
    operation: z.string(),
    node: z.string(),
    after: z.array(z.string()),
  }),
);
export type Transition = z.infer<typeof Transition>;

/** A resource begins to serve on a node: it is started, or promoted if it is promotable. */
export interface Activation {
  resource: Resource;
  node: string;
  /** The resources that must be active first, directly or indirectly. */
  waitsFor: ReadonlySet<Resource>;
}

/** Returns the activations in an order in which they can happen. */
export function activationsIn(configuration: Configuration, transition: Transition): Activation[] {
  const resources = new Map(resourcesOf(configuration).map((each) => [each.id, each]));
  const actions = new Map(transition.map((each) => [each.id, each]));
  const activated = (id: string): Resource | undefined => {
    const { resource: name = '', operation = '' } = actions.get(id) ?? {};
    const resource = resources.get(name);
    const activating = resource && isPromotable(resource) ? ['promote'] : ['start', 'migrate_from'];
    return activating.includes(operation) ? resource : undefined;
  };
  return transition
    .flatMap(({ id, node, after }) => {
      const resource = activated(id);
      if (resource === undefined) return [];
      const earlier = new Set(after);
      for (const each of earlier) for (const further of actions.get(each)?.after ?? []) earlier.add(further);
      const waitsFor = new Set([...earlier].flatMap((each) => activated(each) ?? []));
      return { resource, node, waitsFor };
    })
    .sort((a, b) => a.waitsFor.size - b.waitsFor.size);
}

/** Returns the resources that stop serving: they are stopped, or demoted if they are promotable. */
export function deactivatedIn(configuration: Configuration, transition: Transition): Resource[] {
  return resourcesOf(configuration).filter((each) => {
    const ending = isPromotable(each) ? 'demote' : 'stop';
    return transition.some(({ resource, operation }) => resource === each.id && operation === ending);
  });
}

/**
 * Returns the start actions of heartbeat or keepalived, which start the resources of each node one after the
 * other.
 */
export function startWithoutPacemaker(configuration: Configuration): Transition {
  const lastActionOnNode = new Map<string, string>();
  return resourceLinesOf(configuration).flatMap(({ node, resources }, line) =>
    resources.map(({ id: resource }, n) => {
      const id = `${line}.${n}`;
      const before = lastActionOnNode.get(node);
      lastActionOnNode.set(node, id);
      return { id, resource, operation: 'start', node, after: before === undefined ? [] : [before] };
    }),
  );
}
