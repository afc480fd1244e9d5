import { expectedLossStated } from '../lab/checks/expected-loss-stated.ts';
import { faultsProven } from '../lab/checks/faults-proven.ts';
import { measurementSound } from '../lab/checks/measurement-sound.ts';
import { twoActiveSeen } from '../lab/checks/two-active-seen.ts';
import { partition } from '../lab/faults/partition.ts';
import type { Fault } from '../lab/fault.ts';
import { hasModel, type BasicStage, type Stage } from '../lab/scenario.ts';
import { networksFor } from './parts/networks.ts';
import { skippedWhere, skipIfNoReplicatedWrites } from './parts/skip-reasons.ts';
import { writersRecover } from './parts/recovery.ts';
import { stallWithinBudget } from '../lab/checks/stall-within-budget.ts';
import { neverTwoActive } from '../lab/checks/never-two-active.ts';
import { checksWithoutFault, portableScenario } from './parts/usual-checks.ts';
import { drbdShows } from '../lab/software/drbd/status.ts';

/** How long both servers stay active: enough for clients to write on both. */
const splitMs = 15_000;

export const splitBrain = portableScenario({
  name: 'split-brain',
  title:
    'The servers lose contact with each other, but not with the clients; then an operator discards one side’s data',
  question: 'What does a split brain look like, and how many acknowledged writes does its recovery cost?',
  needs: ['network-rules'],
  unsuited: skippedWhere(({ fences, networks }, cluster) =>
    fences
      ? 'fencing prevents a split brain: the lost server is powered off before the other one takes over'
      : networks.serialLine === true
        ? 'the servers also hear each other over a serial line, which a network cut does not affect'
        : skipIfNoReplicatedWrites(cluster),
  ),
  withoutModel: {
    breaks: 'active',
    faults: () => [partition({ networks: [] })],
    cutsOff: ({ active }) => ({ server: active, takesClient: true }),
  },

  async run(stage, first, second) {
    const cuts = cutsAround(stage, first, second);
    const words = hasModel(stage)
      ? { split: `${first} and ${second} are partitioned`, end: 'the data of one side is discarded' }
      : { split: `${first} is cut off from the others`, end: `${first} can reach the others again` };
    const [split, recovery] = hasModel(stage)
      ? (['split', 'recovery'] as const)
      : (['failover', 'rejoin'] as const);

    await stage.prepare?.(cuts);
    await stage.window(
      { name: split, title: words.split, from: first, cause: 'node-lost', servesOn: true },
      async () => {
        for (const { fault, node } of cuts) await stage.inject(fault, node);
        await stage.bothActive?.();
        await stage.clientsWrite();
        if (hasModel(stage)) await stage.observe(splitMs);
      },
    );
    await stage.window({ name: recovery, title: words.end, from: second, cause: 'planned' }, async () => {
      for (const { fault, node } of cuts.toReversed()) await stage.heal(fault, node);
      // lab cannot repair software that it does not know.
      await (hasModel(stage) ? discardOneSide(stage, first, second) : stage.redundant());
      await writersRecover(stage);
    });
  },

  checks: [
    faultsProven,
    measurementSound,
    twoActiveSeen,
    expectedLossStated,
    ...checksWithoutFault.filter(
      (check) => ![measurementSound, stallWithinBudget, neverTwoActive].includes(check),
    ),
  ],
});

/**
 * With a model, the clients reach both servers, and follow whichever has the address. Without one, they would
 * stay with one server, so each side gets its own writer.
 */
function cutsAround(stage: BasicStage, first: string, second: string): { fault: Fault; node: string }[] {
  const cut = (node: string, peer?: string | string[]) => {
    const networks = networksFor(stage, node, 'service', 'replication', 'heartbeat');
    return { fault: partition({ networks, ...(peer !== undefined && { peer }) }), node };
  };
  if (hasModel(stage)) return [cut(first, second)];
  const { cutOffMachine: client = first, topology } = stage;
  if (client === first) return [cut(first)];
  const others = topology.nodes.flatMap(({ name }) => (name === first || name === client ? [] : name));
  return [cut(first, others), cut(client, others)];
}

/** Resolves the split brain as an operator would. */
async function discardOneSide(stage: Stage, first: string, second: string): Promise<void> {
  const { replication, revive: startManager } = stage.faultTargets();
  const command = replication.stateCommand;
  await stage.see(
    {
      node: [first, second],
      what: 'replicas that refuse each other',
      command,
      prints: drbdShows.refusedPeer,
    },
    { timeoutMs: stage.timeouts.redundancyMs },
  );
  for (const node of [first, second])
    await stage.see({ node, what: 'the state of the replica', command, prints: drbdShows.anyState });
  const survivor = await stage.settled();
  for (const each of replication.discard(stage.peerOf(survivor), survivor)) await stage.runCommand(each);
  await stage.redundant();
  // Start the cluster manager wherever it has exited in the meantime.
  for (const node of [first, second]) await stage.runCommand(startManager(node));
  await stage.serviceOn(await stage.settled());
}
