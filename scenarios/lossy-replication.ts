import { lossy } from '../lab/faults/slow-link.ts';
import { skipIfNoReplicas } from './parts/skip-reasons.ts';
import { replicationLinkOf } from './parts/networks.ts';
import { duringFault } from './parts/recovery.ts';
import { checksWithoutTakeover, portableScenario } from './parts/usual-checks.ts';

const lostShare = 0.1;

export const lossyReplication = portableScenario({
  name: 'lossy-replication',
  title: 'One in ten frames between the servers is lost, each way',
  question: 'How much does packet loss between the servers delay writes, and does it cause a failover?',
  needs: ['network-rules'],
  unsuited: skipIfNoReplicas,
  checks: checksWithoutTakeover,
  withoutModel: { breaks: 'active', needsPeer: true, faults: () => [lossy({ networks: [] }, lostShare)] },

  run: duringFault((server, stage) => ({
    fault: lossy(replicationLinkOf(stage, server), lostShare),
    forMs: 15_000,
    window: { name: 'lossy', title: 'the link between the servers loses one frame in ten' },
  })),
});
