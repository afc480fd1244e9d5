import { z } from 'zod';
import type { Configuration, Resource } from '../../cluster.ts';
import type { Cib } from '../../formats/cib.ts';
import {
  isCloned,
  isPromotable,
  kindOf,
  monitorsOf,
  movingWith,
  resourcesOf,
  serviceKinds,
} from '../../resources.ts';
import type { Tools } from '../../tools/sandbox.ts';
import { doubtAbout, holdersOf, nodesToSimulate, stagedCib } from './staging.ts';
import { Transition, activationsIn, type Activation } from './transition.ts';

/** One simulation: the cluster starts while only `node` has current data, the other nodes catch up, then `node` fails and returns. */
export interface Simulation {
  node: string;
  /** True if this node has a replica, or if the data is on a shared disk. */
  isHolder: boolean;
  start: Activation[];
  loss: Activation[];
  isFenced: boolean;
  comeback: Activation[];
}

export interface Simulations {
  byNode: Simulation[];
  /** Additional simulated starts, in which different DRBD resources have their current data on different nodes. */
  startsWithDisksOnDifferentNodes: Activation[][];
  /** One resource of each monitored service, with its node before and after it fails. `to` is undefined if it is not restarted. */
  failures: { resource: Resource; from: string; to: string | undefined }[];
  /** Why the simulation may not match the real servers; undefined if no such reason is known. */
  doubt: string | undefined;
}

const Answer = z.object({
  error: z.string().optional(),
  answers: z
    .array(
      z.object({
        start: Transition,
        failure: Transition.default([]),
        loss: Transition.default([]),
        comeback: z.array(Transition).default([]),
      }),
    )
    .default([]),
});

/** Asks crm_simulate what Pacemaker would do. */
export async function simulate(configuration: Configuration, cib: Cib, tools: Tools): Promise<Simulations> {
  const nodes = nodesToSimulate(configuration);
  const disks = resourcesOf(configuration, 'drbd');
  const holders = disks.map((disk) => holdersOf(configuration, disk, nodes));
  const monitored = servicesOf(configuration).flatMap((resource) =>
    monitorsOf(resource)
      .slice(0, 1)
      .map(({ seconds }) => ({ resource, id: resource.id, intervalMs: 1000 * seconds })),
  );
  const isHolder = (node: string): boolean =>
    disks.length === 0 || holders.some((each) => each.includes(node));
  const firstHolder = nodes.findIndex(isHolder);
  /** `node` fails after the start; if it is empty, only the start is simulated. Resources fail in the simulation of `firstHolder` only. */
  const question = (node: string, currentOn: (disk: number) => string | undefined) => {
    const current = new Map(disks.map((disk, n) => [disk, currentOn(n)]));
    const failures =
      node === nodes[firstHolder] ? monitored.map(({ id, intervalMs }) => ({ id, intervalMs })) : [];
    return { node, configuration: stagedCib(configuration, cib, nodes, node, current), failures };
  };
  const questions = [
    ...nodes.map((node) => question(node, (n) => (holders[n]?.includes(node) === true ? node : undefined))),
    // One start for each bit of a disk's index, so that any two disks are current on different nodes at least once.
    ...Array.from({ length: Math.ceil(Math.log2(Math.max(1, disks.length))) }, (_, bit) =>
      question('', (n) => holders[n]?.[(n >> bit) & 1]),
    ),
  ];
  const { error, answers } = Answer.parse(await tools('ask-scheduler.py', { nodes, questions }));
  const active = (transition: Transition): Activation[] => activationsIn(configuration, transition);
  const byNode = answers.slice(0, nodes.length).map(({ start, loss, comeback }, n) => ({
    node: nodes[n] ?? '',
    isHolder: isHolder(nodes[n] ?? ''),
    start: active(start),
    loss: active(loss),
    isFenced: loss.some(({ operation }) => operation === 'stonith'),
    comeback: comeback.flatMap(active),
  }));
  const restarts = active(answers[firstHolder]?.failure ?? []);
  const failures = monitored.flatMap(({ resource }) => {
    const nodeIn = (among: readonly Activation[] = []): string | undefined =>
      among.find((one) => one.resource === resource)?.node;
    const from = nodeIn(byNode[firstHolder]?.start);
    return from === undefined ? [] : { resource, from, to: nodeIn(restarts) };
  });
  return {
    byNode,
    startsWithDisksOnDifferentNodes: answers.slice(nodes.length).map(({ start }) => active(start)),
    failures,
    doubt: error === undefined ? doubtAbout(configuration, cib) : 'crm_simulate refuses the configuration',
  };
}

/** Returns one resource for each service: the resource that clients connect to, or else the last resource of an unknown kind. */
export function servicesOf(configuration: Configuration): Resource[] {
  const single = resourcesOf(configuration).filter((each) => !isCloned(each) && !isPromotable(each));
  return [...new Set(single.map((each) => movingWith(configuration, each)))].flatMap((group) => {
    const own = group.filter((each) => !isPromotable(each));
    return (
      own.find((each) => serviceKinds.includes(kindOf(each))) ??
      own.findLast((each) => kindOf(each) === 'other') ??
      []
    );
  });
}
