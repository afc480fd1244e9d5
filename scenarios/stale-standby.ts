import { portCut } from '../lab/faults/port-cut.ts';
import { powerOff } from '../lab/faults/power-off.ts';
import type { Stage } from '../lab/scenario.ts';
import { NotRecoveredError } from '../lab/util/errors.ts';
import { skipIfNoReplicatedWrites } from './parts/skip-reasons.ts';
import { loseReplica, writersRecover } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';
import { managerNamed } from '../lab/software/managers.ts';

/** Clients write this long after the standby has lost its replication. */
const unreplicatedMs = 5000;
/** The server that has all writes is without power for this long. */
const withoutPowerMs = 60_000;
/** Time allowed for that server's boot and the start of the service, on an emulated machine. */
const bootMs = 120_000;
/** After that boot, the operator waits this long for the service to start before intervening. */
const operatorWaitsMs = 30_000;

export const staleStandby = usualScenario({
  name: 'stale-standby',
  title: 'Replication is cut, the active server writes on, then loses power for a minute',
  question: 'Does a standby with old data stay passive, or does it take over and lose acknowledged writes?',
  needs: ['power'],
  unsuited: skipIfNoReplicatedWrites,

  async run(stage, server, standby) {
    const { replication, bootAlone, bootDelayMs = 0 } = stage.faultTargets();
    const cut = portCut(replication.tcpPort);
    const powerLoss = powerOff();
    await loseReplica(stage, cut, standby, { name: 'cut', title: `${standby} is cut off from replication` });
    await stage.observe(unreplicatedMs);

    const outageMs = withoutPowerMs + bootMs + bootDelayMs + bootAlone.waitMs;
    await stage.window(
      {
        name: 'loss',
        title: `${server}, which has all writes, loses power for ${withoutPowerMs / 1000} s`,
        from: server,
        cause: 'none',
        outageMs,
        outageEnds: 'service-started',
        waitsFor: bootAlone.from,
      },
      async () => {
        await stage.inject(powerLoss, server);
        await stage.observe(withoutPowerMs);
        await stage.heal(powerLoss, server);
        await stage.heal(cut, standby);
        await restartAbandonedService(stage, server);
        await stage.clientsWrite({ timeoutMs: stage.timeouts.takeoverMs + outageMs });
        await stage.caughtUp();
      },
    );
    await stage.redundant();
    await stage.serviceOn(await stage.settled());
    await writersRecover(stage);
  },
});

/**
 * Starts the service as an operator would, if the cluster manager has given up for good after the refused
 * promotion of an outdated replica. Without automatic failback the service would stay down.
 */
async function restartAbandonedService(stage: Stage, server: string): Promise<void> {
  const { clusterService, moves } = stage.faultTargets();
  const manager = managerNamed(clusterService);
  if (!manager.runsOneSequence || stage.failsBack) return;
  try {
    await stage.clientsWrite({ timeoutMs: operatorWaitsMs });
  } catch (error) {
    if (!(error instanceof NotRecoveredError)) throw error;
    await stage.runCommand({
      ...moves.takeover(server, stage.peerOf(server)),
      title: `${manager.title} has given up, so an operator starts the service`,
    });
  }
}
