import { delayed } from '../lab/faults/slow-link.ts';
import { skipIfNoReplicas } from './parts/skip-reasons.ts';
import { duringFault } from './parts/recovery.ts';
import { scenarioWithoutTakeover } from './parts/usual-checks.ts';

const delayMs = 100;

export const slowReplication = scenarioWithoutTakeover({
  name: 'slow-replication',
  title: `Frames on the replication network are delayed by ${delayMs} ms each way`,
  question: 'How much does a slow link between the servers delay writes, and does it cause a failover?',
  needs: ['network-rules'],
  unsuited: skipIfNoReplicas,

  run: duringFault((server, stage) => {
    const networks = [stage.faultTargets().networks.replication];
    return {
      fault: delayed({ networks, peer: stage.peerOf(server) }, { delayMs }),
      forMs: 15_000,
      window: { name: 'slow', title: 'the link between the servers is slow' },
    };
  }),
});
