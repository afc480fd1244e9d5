// Parts of the scenarios for a user's Vagrant project. They use no knowledge of its software.
import type { Fault } from '../../lab/fault.ts';
import { linkCut } from '../../lab/faults/link-cut.ts';
import { partition } from '../../lab/faults/partition.ts';
import type { ProjectScenario, ProjectStage } from '../../lab/project-scenario.ts';
import type { Topology } from '../../lab/machines/topology.ts';

interface FaultOn {
  fault: Fault;
  node: string;
}

/** What happens to the server, and how it returns, e.g. `is halted` and `comes back`. */
type Words = readonly [fails: string, returns: string];

/** Breaks a server, lets the cluster react, and then repairs the server. */
export function serverLoss(
  faultsOf: (victim: string, stage: ProjectStage) => FaultOn[],
  words: Words,
): ProjectScenario {
  return {
    hasVictim: true,
    async run(stage, victim) {
      const faults = faultsOf(victim, stage);
      await failOver(stage, faults, `${victim} ${words[0]}`);
      await rejoin(stage, faults, `${victim} ${words[1]}`);
    },
  };
}

export const lossBy = (fault: Fault, words: Words): ProjectScenario =>
  serverLoss((node) => [{ fault, node }], words);

export async function failOver(
  stage: ProjectStage,
  faults: readonly FaultOn[],
  title: string,
): Promise<void> {
  await stage.prepare(faults);
  stage.window('failover', title);
  for (const { fault, node } of faults) await stage.inject(fault, node);
  await stage.rest();
}

export async function rejoin(stage: ProjectStage, faults: readonly FaultOn[], title: string): Promise<void> {
  stage.window('rejoin', title);
  for (const { fault, node } of faults.toReversed()) await stage.heal(fault, node);
  await stage.recover();
}

const nicsOf = ({ nodes }: Topology, node: string) => nodes.find(({ name }) => name === node)?.nics ?? [];

/** A cluster may talk over Vagrant's own network too. That cable goes last, because it carries lab's SSH. */
export function everyCableOf(node: string, { topology }: ProjectStage): FaultOn[] {
  return nicsOf(topology, node)
    .toReversed()
    .map(({ name, guestName = name }) => ({ fault: linkCut(guestName), node }));
}

/** Cuts a machine off on all its networks: from these peers, or else from all other machines. */
export function cutOff(node: string, { topology }: ProjectStage, peer?: readonly string[]): FaultOn {
  const networks = [...new Set(nicsOf(topology, node).map(({ network }) => network))];
  return { fault: partition({ networks, ...(peer && { peer }) }), node };
}

/** A scenario in which a partition cuts the server off, and both sides get a writer. */
export function partitionScenario(
  faultsOf: Parameters<typeof serverLoss>[0],
  fails: string,
  { takesClient }: { takesClient: boolean },
): ProjectScenario {
  return {
    ...serverLoss(faultsOf, [fails, 'can reach the others again']),
    faults: () => [partition({ networks: [] })],
    partition: (server) => ({ server, takesClient }),
  };
}
