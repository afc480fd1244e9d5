import { partition } from '../lab/faults/partition.ts';
import { serverCount, skippedWhere } from './parts/skip-reasons.ts';
import { othersThan, serverReturns } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';
import { cutOff, partitionScenario } from './parts/on-project.ts';

export const minorityCut = usualScenario({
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

  async run(stage, victim) {
    const { networks, sharedDisk, quorumDevice = [] } = stage.faultTargets();
    const all = [networks.service, networks.replication, ...networks.heartbeat, networks.quorum ?? []].flat();
    const majority = [othersThan(stage, victim), quorumDevice].flat();
    const cut = partition({ networks: [...new Set(all)], peer: majority });
    await stage.window(
      {
        name: 'failover',
        title: `${victim} is cut off from the majority`,
        from: victim,
        cause: 'node-lost',
        servesOn: true, // The isolated server keeps serving its clients while the others detect its loss.
      },
      async () => {
        await stage.inject(cut, victim);
        await stage.until({ event: 'peer-dead', subject: victim });
        await stage.until({ event: sharedDisk === undefined ? 'promoted' : 'address-added' });
        await stage.clientsWrite();
      },
    );
    await serverReturns(stage, cut, victim, `${victim} can reach the others again`);
  },

  onProject: partitionScenario(
    (victim, stage) => {
      const otherServers = stage.servers.filter((each) => each !== victim);
      return [cutOff(victim, stage, otherServers)];
    },
    'is cut off from the other servers',
    { takesClient: false },
  ),
});
