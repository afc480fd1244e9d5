import { partition } from '../lab/faults/partition.ts';
import { othersThan, writersRecover, outlastDetection } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

/**
 * If the servers have a second path, such as heartbeat.media=eth+serial, they still receive each other's
 * heartbeats during the cut.
 */
export const clusterLinkCut = usualScenario({
  name: 'cluster-link-cut',
  title: 'The heartbeat network between the servers is cut, then restored',
  question: 'Does the service stay where it is when the servers lose the link between them?',
  needs: ['network-rules'],

  async run(stage, server, standby) {
    const { networks, replication, fences } = stage.faultTargets();
    const cut = partition({ networks: networks.heartbeat, peer: othersThan(stage, server) });
    const cutsDrbd = networks.heartbeat.includes(networks.replication);

    await stage.window(
      {
        name: 'cut',
        title: `${server} and ${standby} cannot hear each other over the network`,
        from: server,
        // With fencing, allow for a failover, because the faster server powers the other one off.
        ...(fences
          ? { cause: 'node-lost' }
          : {
              cause: 'none',
              ...(cutsDrbd ? { outageMs: replication.silenceMs, outageEnds: 'replication-lost' } : {}),
            }),
      },
      () => outlastDetection(stage, cut, server),
    );
    await stage.window(
      { name: 'return', title: 'the network works again', from: server, cause: 'none' },
      async () => {
        await stage.heal(cut, server);
        await stage.redundant();
        if (fences) await stage.settled();
        else await stage.serviceOn(server);
        await writersRecover(stage);
      },
    );
  },
});
