import { partition } from '../lab/faults/partition.ts';
import { powerOff } from '../lab/faults/power-off.ts';
import { skippedWhere } from './parts/skip-reasons.ts';
import { loseReplica, networkReturns, othersThan, standbyLossOutage } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';
import { managerNamed } from '../lab/software/managers.ts';
import { drbdShows } from '../lab/software/drbd/status.ts';
import { hasReplicas } from '../lab/stack/fault-targets.ts';

const powerLoss = powerOff();

export const cutWhileBooting = usualScenario({
  name: 'cut-while-booting',
  title: 'The standby boots, and loses the other server a second after it has seen it',
  question:
    'If the standby is cut off while it joins, does it start the service although the other server runs it?',
  needs: ['power', 'network-rules'],
  unsuited: skippedWhere((targets) =>
    managerNamed(targets.clusterService).hasAllMembers === undefined && !hasReplicas(targets)
      ? 'neither a list of members nor a replica shows when a server has joined'
      : undefined,
  ),

  async run(stage, server, standby) {
    const { networks, replication, bootAlone, clusterService } = stage.faultTargets();
    // With more than two servers, cut off the standby rather than the active server, which thus keeps its
    // quorum.
    const isolated = stage.servers.length > 2 ? standby : server;
    const cut = partition({
      networks: [...new Set([...networks.heartbeat, networks.replication])],
      peer: othersThan(stage, isolated),
    });
    // If the manager has no list of members, the replica shows that the standby has joined.
    const membershipPoll = managerNamed(clusterService).hasAllMembers?.(stage.servers.length) ?? {
      command: replication.stateCommand,
      prints: drbdShows.activePeer,
    };
    await loseReplica(stage, powerLoss, standby, { name: 'loss', title: `${standby} has no power` });
    await stage.window(
      {
        name: 'cut',
        title: `${standby} boots and is cut off`,
        from: server,
        ...standbyLossOutage(stage, standby),
        // If the cut comes before DRBD connects, no write waits for the standby.
        minOutageMs: 0,
      },
      async () => {
        await stage.heal(powerLoss, standby);
        await stage.see(
          { node: standby, what: 'all servers as members', ...membershipPoll },
          { timeoutMs: stage.timeouts.redundancyMs },
        );
        await stage.observe(1000);
        await stage.inject(cut, isolated);
        // `waitMs`: how long a lone server waits after its boot.
        await stage.observe(2 * stage.detectionMs + bootAlone.waitMs);
        await stage.clientsWrite();
      },
    );
    await networkReturns(stage, cut, server, isolated);
  },
});
