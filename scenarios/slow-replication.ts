import { delayed } from '../lab/faults/slow-link.ts';
import { skipIfNoReplicas } from './parts/skip-reasons.ts';
import { measureDuringFault } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

const delayMs = 100;

export const slowReplication = usualScenario({
  name: 'slow-replication',
  title: `Frames on the replication network are delayed by ${delayMs} ms each way`,
  question: 'How much does a slow link between the servers delay writes, and does it cause a failover?',
  needs: ['network-rules'],
  unsuited: skipIfNoReplicas,

  async run(stage) {
    const server = await stage.active();
    const networks = [stage.faultTargets().networks.replication];
    await measureDuringFault(stage, server, {
      fault: delayed({ networks, peer: stage.peerOf(server) }, { delayMs }),
      forMs: 15_000,
      window: { name: 'slow', title: 'the link between the servers is slow' },
    });
  },
});
