import { z } from 'zod';
import type { Configuration } from '../../cluster.ts';
import type { Resource } from '../../model/resource.ts';
import type { Tools } from '../../tools/sandbox.ts';
import { bans } from '../../fencing.ts';
import { memoised } from '../../../util/memoised.ts';
import type { Cib } from '../../model/cib.ts';
import {
  isPromotable,
  kindOf,
  locationsByResource,
  monitorsOf,
  movingWith,
  resourcesOf,
  serviceKinds,
  isInNoClone,
} from '../../resources.ts';
import { simulationCaveat, replicaNodesOf, nodesToSimulate, cibForSimulation } from './simulation-input.ts';
import { resourcesIn, resourcesOn } from './outcome.ts';
import { Transition, activationsIn, deactivatedIn, type Activation } from './transition.ts';

/** What Pacemaker and Corosync report when they are run on a configuration in the sandbox. */
export interface Answers {
  /** The results of crm_simulate; absent if the cluster does not use Pacemaker. */
  simulations?: Simulations;
  /**
   * The output of Corosync when it tests corosync.conf, and when it starts with the quorum options of that
   * file.
   */
  corosyncErrors?: string;
}

export async function askPacemakerAndCorosync(configuration: Configuration, tools: Tools): Promise<Answers> {
  const { cib, corosync, sources } = configuration;
  const text = corosync && sources.find(({ kind }) => kind === 'corosync')?.text;
  const [simulations, corosyncAnswer] = await Promise.all([
    cib && simulate(configuration, cib, tools),
    text === undefined ? { said: '' } : tools('ask-corosync.py', { text }),
  ]);
  return {
    ...(simulations && { simulations }),
    corosyncErrors: z.object({ said: z.string() }).parse(corosyncAnswer).said,
  };
}

/**
 * One simulation: the cluster starts while no node but `node` has current data (`start`). After the other
 * nodes have caught up, `node` fails (`afterFailure`) and returns (`comeback`). Each list has the resources
 * that are started or promoted in that step.
 */
export interface Simulation {
  node: string;
  /**
   * False if `node` has no replica, e.g. a quorum node. It cannot start as primary, but its failure and
   * return are still simulated.
   */
  hasData: boolean;
  start: Activation[];
  afterFailure: Activation[];
  /** The resources that are stopped or demoted after the failure, on any node. */
  stopped: Resource[];
  isFenced: boolean;
  comeback: Activation[];
}

export interface Simulations {
  byNode: Simulation[];
  /** Additional simulations, in which a node runs the services that it does not run in `byNode`. */
  otherPlacements: Simulation[];
  /**
   * Additional simulated starts, in which different DRBD resources have their current data on different
   * nodes.
   */
  startsWithDisksOnDifferentNodes: Activation[][];
  /**
   * One simulated resource failure for each monitored service: where the resource ran, and where it is
   * restarted, if at all.
   */
  failures: { resource: Resource; from: string; to: string | undefined }[];
  /** Why the simulation may not match the real servers; undefined if no such reason is known. */
  whyUnreliable: string | undefined;
}

const Answer = z.object({
  error: z.string().optional(),
  answers: z
    .array(
      z.object({
        start: Transition,
        failures: z.record(z.string(), Transition).default({}),
        loss: Transition.default([]),
        comeback: z.array(Transition).default([]),
      }),
    )
    .default([]),
});

/** Asks crm_simulate what Pacemaker would do. */
async function simulate(configuration: Configuration, cib: Cib, tools: Tools): Promise<Simulations> {
  const nodes = nodesToSimulate(configuration);
  const disks = resourcesOf(configuration, 'drbd');
  const replicas = disks.map((disk) => replicaNodesOf(configuration, disk, nodes));
  const monitored = servicesOf(configuration).flatMap((resource) =>
    monitorsOf(resource)
      .slice(0, 1)
      .map(({ seconds }) => ({ resource, id: resource.id, intervalMs: 1000 * seconds })),
  );
  const hasData = (node: string): boolean =>
    disks.length === 0 || replicas.some((each) => each.includes(node));
  const firstDataNodeIndex = nodes.findIndex(hasData);
  /**
   * Builds a simulation in which `node` fails ('' for none). Resource failures are simulated once, on the
   * first data node.
   */
  const question = (node: string, initialPrimaryByDisk: (disk: number) => string | undefined) => {
    const primaries = new Map(disks.map((disk, n) => [disk, initialPrimaryByDisk(n)]));
    const failures =
      node === nodes[firstDataNodeIndex] ? monitored.map(({ id, intervalMs }) => ({ id, intervalMs })) : [];
    return { node, configuration: cibForSimulation(configuration, cib, nodes, node, primaries), failures };
  };
  const questions = [
    ...nodes.map((node) => question(node, (n) => (replicas[n]?.includes(node) === true ? node : undefined))),
    // Add starts in which the DRBD resources have their current data on different nodes. Each start uses one
    // bit of a resource's index to pick the node, so any two resources are separated at least once.
    ...Array.from({ length: Math.ceil(Math.log2(Math.max(1, disks.length))) }, (_, bit) =>
      question('', (n) => replicas[n]?.[(n >> bit) & 1]),
    ),
  ];
  const { error, answers } = Answer.parse(await tools('ask-scheduler.py', { nodes, questions }));
  const activations = (transition: Transition): Activation[] => activationsIn(configuration, transition);
  const simulationOf = (node: string, { start, loss, comeback }: (typeof answers)[number]): Simulation => ({
    node,
    hasData: hasData(node),
    start: activations(start),
    afterFailure: activations(loss),
    stopped: deactivatedIn(configuration, loss),
    isFenced: loss.some(({ operation }) => operation === 'stonith'),
    comeback: comeback.flatMap(activations),
  });
  const byNode = answers.slice(0, nodes.length).map((answer, n) => simulationOf(nodes[n] ?? '', answer));
  const otherPlacements = await placeOtherServices(configuration, byNode, async (placements) => {
    const further = placements.map(({ node, pinned }) => {
      const primaries = new Map(disks.map((disk, n) => [disk, replicas[n]?.find((each) => each !== node)]));
      return {
        node,
        configuration: cibForSimulation(configuration, cib, nodes, node, primaries, pinned),
        failures: [],
      };
    });
    const reply = Answer.parse(await tools('ask-scheduler.py', { nodes, questions: further }));
    return reply.answers.map((answer, n) => simulationOf(further[n]?.node ?? '', answer));
  });
  const failures = monitored.flatMap(({ resource }) => {
    const restarts = activations(answers[firstDataNodeIndex]?.failures[resource.id] ?? []);
    const nodeIn = (among: readonly Activation[] = []): string | undefined =>
      among.find((one) => one.resource === resource)?.node;
    const from = nodeIn(byNode[firstDataNodeIndex]?.start);
    return from === undefined ? [] : { resource, from, to: nodeIn(restarts) };
  });
  return {
    byNode,
    otherPlacements,
    startsWithDisksOnDifferentNodes: answers.slice(nodes.length).map(({ start }) => activations(start)),
    failures,
    whyUnreliable: error === undefined ? simulationCaveat(configuration, cib) : failureText(error),
  };
}

/** Says why crm_simulate failed, without the files of the sandbox, which mean nothing to the user. */
function failureText(error: string): string {
  const [, seconds] = /timed out after (\d+)/.exec(error) ?? [];
  if (seconds !== undefined) return `crm_simulate did not finish within ${seconds} s`;
  const [firstLine = ''] = error.split('\n');
  const withoutPrefix = firstLine.replace(/^(?:crm_simulate|\/tmp\/\d+\.in:\d+): /, '');
  const reason = withoutPrefix.replace(/'?\/tmp\/\d+\.\w+'?/g, 'the configuration');
  return `crm_simulate failed (${reason})`;
}

interface Placement {
  node: string;
  /** The resources that should run on the node when it fails. */
  pinned: Resource[];
}

/** Services that are kept apart need one round each, and every round takes about a second. */
const maxPlacementRounds = 4;

/** Lets each node fail again, until it has done so with every service that it can run. */
async function placeOtherServices(
  configuration: Configuration,
  byNode: readonly Simulation[],
  simulateAll: (placements: Placement[]) => Promise<Simulation[]>,
): Promise<Simulation[]> {
  // The first simulations have already put whatever follows DRBD on each of its nodes.
  const movable = resourcesIn(byNode.flatMap(({ start }) => start)).filter((resource) =>
    movingWith(configuration, resource).every((each) => !isPromotable(each)),
  );
  const locations = locationsByResource(configuration);
  const nodesBanning = memoised((group: Resource[]): string[] => {
    const own = [...new Set(group.flatMap((each) => locations.get(each) ?? []))];
    return byNode.map(({ node }) => node).filter((node) => own.some((location) => bans(location, node)));
  });
  const isBanned = (resource: Resource, node: string): boolean =>
    nodesBanning(movingWith(configuration, resource)).includes(node);
  const remaining = (simulation: Simulation, wanted: readonly Resource[]): Placement => {
    const { node } = simulation;
    const placed = resourcesOn(simulation);
    return { node, pinned: wanted.filter((each) => !placed.includes(each) && !isBanned(each, node)) };
  };
  const found: Simulation[] = [];
  let open = byNode.map((each) => remaining(each, movable));
  for (let round = 0; round < maxPlacementRounds; round++) {
    const asked = open.filter(({ pinned }) => pinned.length > 0);
    if (asked.length === 0) break;
    open = [];
    for (const [n, simulation] of (await simulateAll(asked)).entries()) {
      const wanted = asked[n]?.pinned ?? [];
      const rest = remaining(simulation, wanted);
      if (rest.pinned.length === wanted.length) continue;
      found.push(simulation);
      open.push(rest);
    }
  }
  return found;
}

/**
 * Returns one resource for each service: its daemon, e.g. the NFS server, or else the last resource with an
 * unknown agent, presumably the user's application.
 */
export function servicesOf(configuration: Configuration): Resource[] {
  const uncloned = resourcesOf(configuration).filter(isInNoClone);
  return [...new Set(uncloned.map((each) => movingWith(configuration, each)))].flatMap((group) => {
    const nonPromotable = group.filter((each) => !isPromotable(each));
    return (
      nonPromotable.find((each) => serviceKinds.includes(kindOf(each))) ??
      nonPromotable.findLast((each) => kindOf(each) === 'other') ??
      []
    );
  });
}
