import { expectedLossStated } from '../lab/checks/expected-loss-stated.ts';
import { faultsProven } from '../lab/checks/faults-proven.ts';
import { measurementSound } from '../lab/checks/measurement-sound.ts';
import { twoActiveSeen } from '../lab/checks/two-active-seen.ts';
import { partition } from '../lab/faults/partition.ts';
import { skippedWhere, skipIfNoReplicatedWrites } from './parts/skip-reasons.ts';
import { writersRecover } from './parts/recovery.ts';
import { stallWithinBudget } from '../lab/checks/stall-within-budget.ts';
import { neverTwoActive } from '../lab/checks/never-two-active.ts';
import { checksWithoutFault, usualScenario } from './parts/usual-checks.ts';
import { drbdShows } from '../lab/software/drbd/status.ts';
import { cutOff, partitionScenario } from './parts/on-project.ts';

/** How long both servers stay active: enough for clients to write on both. */
const splitMs = 15_000;

export const splitBrain = usualScenario({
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

  async run(stage, first, second) {
    const { networks, replication, revive: startManager } = stage.faultTargets();
    const all = [...new Set([networks.service, networks.replication, ...networks.heartbeat])];
    const split = partition({ networks: all, peer: second });
    const title = `${first} and ${second} are partitioned`;

    await stage.window(
      { name: 'split', title, from: first, cause: 'node-lost', servesOn: true },
      async () => {
        await stage.inject(split, first);
        await stage.bothActive();
        await stage.clientsWrite();
        await stage.observe(splitMs);
      },
    );
    await stage.window(
      { name: 'recovery', title: 'the data of one side is discarded', from: second, cause: 'planned' },
      async () => {
        await stage.heal(split, first);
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
        for (const each of replication.discard(stage.peerOf(survivor), survivor))
          await stage.runCommand(each);
        await stage.redundant();
        // Start the cluster manager wherever it has exited in the meantime.
        for (const node of [first, second]) await stage.runCommand(startManager(node));
        await stage.serviceOn(await stage.settled());
        await writersRecover(stage);
      },
    );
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

  onProject: partitionScenario(
    (victim, stage) => {
      const { cutOffMachine: client = victim, topology } = stage;
      if (client === victim) return [cutOff(victim, stage)];
      const others = topology.nodes.flatMap(({ name }) => (name === victim || name === client ? [] : name));
      return [cutOff(victim, stage, others), cutOff(client, stage, others)];
    },
    'is cut off from the others',
    { takesClient: true },
  ),
});
