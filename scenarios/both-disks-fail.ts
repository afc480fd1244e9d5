import { diskError } from '../lab/faults/disk-error.ts';
import { isPrimary } from '../lab/results/state/cluster-state.ts';
import { skipIfNoReplicatedWrites } from './parts/skip-reasons.ts';
import { repairDisk, writersRecover, moveService } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

const withoutDiskMs = 10_000;
/**
 * Time allowed to reattach the disks and move the service. Without a move, the file system stays read-only
 * after errors.
 */
const repairMs = 60_000;

export const bothDisksFail = usualScenario({
  name: 'both-disks-fail',
  title: 'The disk of the active server fails, then that of the standby; an operator repairs both',
  question: 'Do clients wait or get errors when no replica is left, and does the service recover?',
  unsuited: skipIfNoReplicatedWrites,

  async run(stage, server, standby) {
    const { replication, moves } = stage.faultTargets();
    const activeDiskError = diskError(replication.backingDisk);
    const standbyDiskError = diskError(replication.backingDisk);
    /**
     * Returns true if the node is DRBD primary. If there are no DRBD events, assumes that the service has not
     * moved.
     */
    const isDrbdPrimary = (node: string): boolean => {
      const state = stage.state().servers[node];
      return state === undefined || Object.keys(state.replicas).length === 0
        ? node === server
        : isPrimary(state);
    };
    let from: string | undefined; // The server that the operator moves the service away from, if any.
    await stage.window(
      {
        name: 'failure',
        title: 'both disks fail',
        from: server,
        cause: 'none',
        outageMs: withoutDiskMs + repairMs,
        // The shortest outage to expect is 0, because the repair may be quick, and clients may get errors
        // instead of waiting.
        minOutageMs: 0,
      },
      async () => {
        await stage.inject(activeDiskError, server);
        await stage.clientsWrite();
        await stage.inject(standbyDiskError, standby);
        const primaries = [server, standby].filter(isDrbdPrimary);
        await stage.observe(withoutDiskMs);
        // Repair the standby's disk first: it failed last, so it has the newest data.
        await repairDisk(stage, standbyDiskError, standby);
        await repairDisk(stage, activeDiskError, server);
        // Move the service only if its server is still primary: the cluster may have stopped the service or
        // that server.
        from = primaries.find(isDrbdPrimary);
        await stage.redundant();
        if (from === undefined) await stage.settled();
        else {
          const to = stage.peerOf(from);
          await stage.runCommand({
            ...moves.standby(from),
            title: `an operator moves the service to ${to}, which mounts the file system again`,
          });
          await stage.serviceOn(to);
        }
        await writersRecover(stage);
      },
    );
    // Pacemaker fails back once `forget` has removed the constraint of the move. heartbeat needs an explicit
    // takeover.
    if (from === server && stage.failsBack)
      await stage.window(
        { name: 'back', title: `${server} takes the service back`, from: standby, cause: 'planned' },
        () => moveService(stage, moves.forget?.(server) ?? moves.takeover(server, standby), server),
      );
    else if (from !== undefined && moves.forget !== undefined) await stage.runCommand(moves.forget(from));
    await stage.settled();
  },
});
