import { delayed } from '../lab/faults/slow-link.ts';
import { skipIfNoReplicas } from './parts/skip-reasons.ts';
import { replicationLinkOf } from './parts/networks.ts';
import { duringFault } from './parts/recovery.ts';
import { checksWithoutTakeover, portableScenario } from './parts/usual-checks.ts';

const delayMs = 100;

export const slowReplication = portableScenario({
  name: 'slow-replication',
  title: `Frames on the replication network are delayed by ${delayMs} ms each way`,
  question: 'How much does a slow link between the servers delay writes, and does it cause a failover?',
  needs: ['network-rules'],
  unsuited: skipIfNoReplicas,
  checks: checksWithoutTakeover,
  withoutModel: { breaks: 'active', needsPeer: true, faults: () => [delayed({ networks: [] }, { delayMs })] },

  run: duringFault((server, stage) => ({
    fault: delayed(replicationLinkOf(stage, server), { delayMs }),
    forMs: 15_000,
    window: { name: 'slow', title: 'the link between the servers is slow' },
  })),
});
