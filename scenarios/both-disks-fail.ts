import { diskError } from '../lab/faults/disk-error.ts';
import type { Scenario } from '../lab/scenario.ts';
import { withoutReplicatedWrites } from './parts/anatomy-needed.ts';
import { writersRecover } from './parts/recovery.ts';
import { usualChecks } from './parts/usual-checks.ts';

const withoutDiskMs = 10_000;
/** Allowance for reattaching the disks and moving the service. A file system stays read-only after errors. */
const repairMs = 60_000;

export const bothDisksFail: Scenario = {
  name: 'both-disks-fail',
  title: 'The disk of the active server fails, then that of the standby; an operator repairs it',
  question: 'Do clients wait or get errors when no replica is left, and does the service recover?',
  needs: [],
  unsuited: withoutReplicatedWrites,

  async run(stage) {
    const { replication, moves } = stage.anatomy();
    const [first, second] = [diskError(replication.backingDisk), diskError(replication.backingDisk)];
    const server = await stage.active();
    const standby = stage.peerOf(server);
    await stage.baseline(3000);
    await stage.window(
      {
        name: 'failure',
        title: 'both disks fail',
        from: server,
        cause: 'none',
        outageMs: withoutDiskMs + repairMs,
        // The repair may be quick, and clients may get errors instead of waiting.
        eachOutageMs: 0,
      },
      async () => {
        await stage.inject(first, server);
        await stage.clientsWrite();
        await stage.inject(second, standby);
        await stage.observe(withoutDiskMs);
        // The disk that failed last has the newest data.
        await stage.heal(second, standby);
        await stage.order(replication.reattach(standby));
        await stage.heal(first, server);
        await stage.order(replication.reattach(server));
        await stage.redundant();
        await stage.order({
          ...moves.standby(server),
          title: `an operator moves the service to ${standby}, which mounts the file system again`,
        });
        await stage.serviceOn(standby);
        await writersRecover(stage);
      },
    );
    if (moves.forget !== undefined) await stage.order(moves.forget(server));
    await stage.settled();
  },

  checks: usualChecks,
};
