import { powerOff } from '../lab/faults/power-off.ts';
import { skippedWhere } from './parts/skip-reasons.ts';
import { writersRecover } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

/** How long the surviving server stays alone after it has detected the loss of its peer. */
const aloneMs = 15_000;
/** Time allowed for the boots of the server and the quorum device, until the cluster has quorum again. */
const bootsMs = 60_000;

export const quorumDeviceLoss = usualScenario({
  name: 'quorum-device-loss',
  title: 'The quorum device loses power, then the active server; later both get it back',
  question:
    'Does the service keep running without the quorum device, and does the cluster recover from a loss of quorum?',
  needs: ['power'],
  unsuited: skippedWhere(({ quorumDevice }) =>
    quorumDevice === undefined ? 'this cluster has no quorum device' : undefined,
  ),

  async run(stage, server) {
    const { quorumDevice = '', bootAlone, bootDelayMs = 0 } = stage.faultTargets();
    const devicePowerLoss = powerOff();
    const powerLoss = powerOff();
    await stage.window(
      { name: 'loss', title: 'the quorum device has no power', from: server, cause: 'none' },
      async () => {
        await stage.inject(devicePowerLoss, quorumDevice);
        await stage.observe(2 * stage.detectionMs);
        await writersRecover(stage);
      },
    );
    // With SBD, the survivor resets itself, and after its boot it waits for its peer for up to
    // `bootAlone.waitMs`.
    const withoutQuorumMs = aloneMs + bootsMs + bootDelayMs + bootAlone.waitMs;
    await stage.window(
      {
        name: 'failover',
        title: `${server} has no power either`,
        from: server,
        cause: 'node-lost',
        heldUpMs: withoutQuorumMs, // No takeover is possible for this long, so it is added to the budget.
      },
      async () => {
        await stage.inject(powerLoss, server);
        await stage.observe(stage.detectionMs + aloneMs);
        // Healing the quorum device is not enough: without quorum the survivor stops DRBD, which then waits
        // for its peer.
        await stage.heal(powerLoss, server);
        await stage.heal(devicePowerLoss, quorumDevice);
        await stage.clientsWrite({ timeoutMs: stage.timeouts.takeoverMs + withoutQuorumMs });
        await stage.redundant();
        await stage.settled(); // Either server may take the service. This waits until one of them keeps it.
        await writersRecover(stage);
      },
    );
  },
});
