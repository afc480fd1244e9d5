import { lossy } from '../lab/faults/slow-link.ts';
import { skipIfNoReplicas } from './parts/skip-reasons.ts';
import { duringFault } from './parts/recovery.ts';
import { scenarioWithoutTakeover } from './parts/usual-checks.ts';

const lostShare = 0.1;

export const lossyReplication = scenarioWithoutTakeover({
  name: 'lossy-replication',
  title: 'One in ten frames between the servers is lost, each way',
  question: 'How much does packet loss between the servers delay writes, and does it cause a failover?',
  needs: ['network-rules'],
  unsuited: skipIfNoReplicas,

  run: duringFault((server, stage) => {
    const networks = [stage.faultTargets().networks.replication];
    return {
      fault: lossy({ networks, peer: stage.peerOf(server) }, lostShare),
      forMs: 15_000,
      window: { name: 'lossy', title: 'the link between the servers loses one frame in ten' },
    };
  }),
});
