import { stopService } from '../lab/faults/stop-service.ts';
import { serverReturns, writersRecover } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

/**
 * The test from the how-to articles: stop heartbeat on the first server, check the service, start heartbeat,
 * check again.
 */
export const gracefulStop = usualScenario({
  name: 'graceful-stop',
  title: 'The cluster manager of the active server is stopped, then started again',
  question: 'How long do clients wait when a server leaves the cluster cleanly, and when it returns?',
  // Skip stacks that do not name their daemons, because this scenario has to stop one.

  async run(stage, first) {
    const stopped = stopService(stage.faultTargets().clusterService);
    await stage.window(
      { name: 'handover', title: `${first} leaves the cluster`, from: first, cause: 'planned' },
      async () => {
        await stage.inject(stopped, first);
        const limit = { timeoutMs: stage.timeouts.takeoverMs };
        const successor = stage.servers.length > 2 ? await stage.settled(limit) : stage.peerOf(first);
        await stage.serviceOn(successor, limit);
        await writersRecover(stage);
      },
    );
    await serverReturns(stage, stopped, first, `${first} is back in the cluster`);
  },
});
