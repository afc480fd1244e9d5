import { partition } from '../lab/faults/partition.ts';
import { skippedWhere } from './parts/skip-reasons.ts';
import { othersThan, writersRecover, outlastDetection } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

export const oneLinkCut = usualScenario({
  name: 'one-link-cut',
  title: 'Each link between the servers is cut for a while, one at a time',
  question: 'Does the other link keep the cluster together, so that the service stays where it is?',
  needs: ['network-rules'],
  unsuited: skippedWhere(({ networks }) =>
    networks.heartbeat.length < 2
      ? 'the servers have only one network link; see cluster-link-cut'
      : undefined,
  ),

  async run(stage, server) {
    const { networks, replication } = stage.faultTargets();
    for (const [n, network] of networks.heartbeat.entries()) {
      const cut = partition({ networks: [network], peer: othersThan(stage, server) });
      const outage = { outageMs: replication.silenceMs, outageEnds: 'replication-lost' } as const;
      await stage.window(
        {
          name: `link-${n}`,
          title: `${server} loses link ${n} (${network})`,
          from: server,
          cause: 'none',
          ...(network === networks.replication && outage),
        },
        async () => {
          await outlastDetection(stage, cut, server);
          await stage.heal(cut, server);
          // Wait before the next cut, because the cluster manager needs a few good heartbeats before it uses
          // this link again.
          await stage.observe(stage.detectionMs);
          await stage.redundant();
          await writersRecover(stage);
        },
      );
    }
    await stage.serviceOn(server);
  },
});
