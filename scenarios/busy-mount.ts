import { busyMount } from '../lab/faults/busy-mount.ts';
import { rethrowAsClusterFailure, runWithRetries } from '../lab/stack/repair-commands.ts';
import { skipIfNoMount } from './parts/skip-reasons.ts';
import { writersRecover } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

export const busyMountScenario = usualScenario({
  name: 'busy-mount',
  title: 'An operator moves the service while a program outside the cluster keeps using its file system',
  question: 'What happens to a planned move if the file system cannot be unmounted?',
  unsuited: skipIfNoMount,

  async run(stage, server) {
    const { moves, replication, clearFailures } = stage.faultTargets();
    const busy = busyMount(replication.mountPoint);
    await stage.window(
      { name: 'move', title: `${server} hands the service over`, from: server, cause: 'planned' },
      async () => {
        await stage.inject(busy, server);
        await stage.runCommand(moves.standby(server));
        await stage.rest();
        await stage.heal(busy, server);
        // Without fencing, Pacemaker does nothing more after a failed stop, until an operator clears the
        // failure.
        if (stage.state().servers[server]?.failed === true && clearFailures !== undefined)
          await runWithRetries(stage, clearFailures(server)).catch(rethrowAsClusterFailure);
        await writersRecover(stage);
      },
    );
    await stage.window(
      {
        name: 'repair',
        title: `${server} is allowed to run the service again`,
        from: stage.peerOf(server),
        cause: 'none',
        mayMove: true,
      },
      async () => {
        await stage.redundant();
        // Remove the constraint that the move has left behind.
        if (moves.forget !== undefined) await stage.runCommand(moves.forget(server));
        // Move the service back by hand if needed, because heartbeat does not fail back after an operator's
        // move.
        if ((await stage.settled()) !== server && stage.failsBack) {
          await stage.runCommand(moves.takeover(server, stage.peerOf(server)));
          await stage.serviceOn(server);
        }
        await writersRecover(stage);
      },
    );
  },
});
