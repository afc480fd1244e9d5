import { diskStall } from '../lab/faults/disk-stall.ts';
import { skipIfNoReplicatedWrites, skippedWhere } from './parts/skip-reasons.ts';
import { writersRecover } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';
import { managerNamed } from '../lab/software/managers.ts';

const skipIfNoFencing = skippedWhere(({ fences, clusterService }) =>
  fences && managerNamed(clusterService).fencesMembers
    ? undefined
    : 'only Pacemaker with fencing can take the service from a server that hangs; see disk-stall',
);

export const diskHang = usualScenario({
  name: 'disk-hang',
  title: 'The disk under the replica of the active server hangs for good',
  question: 'Does the cluster give up a server whose disk never answers again, and how long does that take?',
  unsuited: (cluster) => skipIfNoReplicatedWrites(cluster) ?? skipIfNoFencing(cluster),

  async run(stage, server, standby) {
    const hang = diskStall(stage.faultTargets().replication.backingDisk);
    await stage.window(
      { name: 'failover', title: `the disk of ${server} hangs`, from: server, cause: 'node-lost' },
      async () => {
        await stage.inject(hang, server);
        await stage.rest();
        await stage.clientsWrite();
      },
    );
    await stage.window(
      {
        name: 'return',
        title: `${server} has a working disk again`,
        from: standby,
        cause: 'none',
        mayMove: true,
      },
      async () => {
        await stage.heal(hang, server);
        await stage.redundant();
        await stage.settled();
        await writersRecover(stage);
      },
    );
  },
});
