import { diskError } from '../lab/faults/disk-error.ts';
import { skipIfNoReplicatedWrites } from './parts/skip-reasons.ts';
import { repairDisk, writersRecover } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';
import { managerNamed } from '../lab/software/managers.ts';
import { drbdShows } from '../lab/software/drbd/status.ts';

export const diskErrorScenario = usualScenario({
  name: 'disk-error',
  title: 'The disk under the replica of the active server fails, then works again and is reattached',
  question: 'Does the service survive a disk failure of the active server, and at what cost?',
  unsuited: skipIfNoReplicatedWrites,

  async run(stage, server) {
    const { replication, clusterService } = stage.faultTargets();
    const broken = diskError(replication.backingDisk);
    const mayMove = managerNamed(clusterService).avoidsDisklessServer;
    const expected = { cause: 'none', ...(mayMove && { mayMove }) } as const;
    let holder = server; // The server that currently runs the service.
    const recover = async (): Promise<void> => {
      if (mayMove) holder = await stage.settled();
      await writersRecover(stage);
    };

    await stage.window(
      { name: 'failure', title: `the disk of ${server} fails`, from: holder, ...expected },
      async () => {
        await stage.inject(broken, server);
        await stage.see({
          node: stage.peerOf(server),
          what: 'the lost disk, as the other server sees it',
          command: replication.stateCommand,
          prints: drbdShows.peerWithoutDisk,
        });
        await recover();
      },
    );
    await stage.window(
      { name: 'resync', title: `${server} reattaches its disk`, from: holder, ...expected },
      async () => {
        await repairDisk(stage, broken, server);
        await stage.redundant();
        await recover();
      },
    );
    await stage.serviceOn(holder);
  },
});
