import { partition } from '../lab/faults/partition.ts';
import { hasModel } from '../lab/scenario.ts';
import { networksFor } from './parts/networks.ts';
import { serverCount, skippedWhere } from './parts/skip-reasons.ts';
import { othersThan, serverReturns } from './parts/recovery.ts';
import { portableScenario } from './parts/usual-checks.ts';

export const minorityCut = portableScenario({
  name: 'minority-cut',
  title:
    'The active server is cut off from the other servers and the quorum device, but not from its clients',
  question: 'Does the majority take over, and only after the lone server has stopped?',
  needs: ['network-rules'],
  unsuited: skippedWhere(({ quorumDevice }, cluster) =>
    quorumDevice === undefined && serverCount(cluster) < 3
      ? 'two servers without a quorum device have no majority; see fencing-race and split-brain'
      : undefined,
  ),
  withoutModel: {
    breaks: 'active',
    needsPeer: true,
    faults: () => [partition({ networks: [] })],
    cutsOff: ({ active }) => ({ server: active, takesClient: false }),
  },

  async run(stage, victim) {
    const { sharedDisk, quorumDevice = [] } = stage.faultTargets?.() ?? {};
    const networks = networksFor(stage, victim, 'service', 'replication', 'heartbeat', 'quorum');
    const cut = partition({ networks, peer: [othersThan(stage, victim), quorumDevice].flat() });
    await stage.prepare?.([{ fault: cut, node: victim }]);
    await stage.window(
      {
        name: 'failover',
        title: `${victim} is cut off from the ${hasModel(stage) ? 'majority' : 'other servers'}`,
        from: victim,
        cause: 'node-lost',
        servesOn: true, // The isolated server keeps serving its clients while the others detect its loss.
      },
      async () => {
        await stage.inject(cut, victim);
        if (hasModel(stage)) {
          await stage.until({ event: 'peer-dead', subject: victim });
          await stage.until({ event: sharedDisk === undefined ? 'promoted' : 'address-added' });
        }
        await stage.clientsWrite();
      },
    );
    await serverReturns(stage, cut, victim, `${victim} can reach the others again`);
  },
});
