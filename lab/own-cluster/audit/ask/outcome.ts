import type { Resource } from '../../model/resource.ts';
import { isInPlainClone, kindOf } from '../../resources.ts';
import { valueOf } from '../../source.ts';
import type { Activation } from './transition.ts';

/** The steps of a simulation in which `node` fails and returns. */
interface Steps {
  node: string;
  start: Activation[];
  afterFailure: Activation[];
  stopped: Resource[];
  comeback: Activation[];
}

export interface Outcome {
  /** The resources of the failed node that another node takes over. */
  moved: Activation[];
  /** Those that no node takes over. */
  down: Resource[];
  /** The resources of other nodes that stop, e.g. to make room for those that are taken over. */
  displaced: Resource[];
  /** Those of the failed node that move back when it returns. */
  back: Resource[];
  /** The resources of other nodes that move to it when it returns. */
  attracted: Resource[];
}

/**
 * Returns false for resources that never fail over: clones, fence devices, and those promoted on both
 * servers.
 */
export const canFailOver = (resource: Resource): boolean =>
  !isInPlainClone(resource) &&
  kindOf(resource) !== 'fence' &&
  !resource.parents.some(({ meta }) => Number(valueOf(meta, 'promoted-max', 'master-max')) > 1);

export const resourcesIn = (activations: readonly Activation[]): Resource[] =>
  [...new Set(activations.map(({ resource }) => resource))].filter(canFailOver);

/** Returns the resources that run on the node before it fails. */
export const resourcesOn = ({ node, start }: Pick<Steps, 'node' | 'start'>): Resource[] =>
  resourcesIn(start.filter((each) => each.node === node));

export function outcomeOf(steps: Steps): Outcome {
  const { node, start, afterFailure, stopped, comeback } = steps;
  const onFailedNode = resourcesOn(steps);
  const onOtherNodes = resourcesIn(start.filter((each) => each.node !== node));
  const runningElsewhere = new Set([...onOtherNodes, ...resourcesIn(afterFailure)]);
  const moved = afterFailure.filter(({ resource }) => onFailedNode.includes(resource));
  const startedOnReturn = resourcesIn(comeback.filter((each) => each.node === node));
  const bystanders = onOtherNodes.filter((each) => !onFailedNode.includes(each));
  const displaced = bystanders.filter(
    (each) => stopped.includes(each) && !resourcesIn(afterFailure).includes(each),
  );
  return {
    moved,
    displaced,
    down: onFailedNode.filter((each) => !runningElsewhere.has(each)),
    back: startedOnReturn.filter((each) => moved.some(({ resource }) => resource === each)),
    attracted: startedOnReturn.filter((each) => bystanders.includes(each) && !displaced.includes(each)),
  };
}
