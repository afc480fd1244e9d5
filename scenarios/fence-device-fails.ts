import { fenceDevice } from '../lab/faults/fence-device.ts';
import { halt } from '../lab/faults/halt.ts';
import { skippedWhere } from './parts/skip-reasons.ts';
import { othersThan, serverReturns } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';
import { managerNamed } from '../lab/software/managers.ts';

/** Without a second fencing level, the device stays broken for this long after its first failure. */
const brokenMs = 10_000;

export const fenceDeviceFails = usualScenario({
  name: 'fence-device-fails',
  title:
    'The first fence device fails when the active server is halted; without a second level, it is repaired after 10 s',
  question: 'Does the next fencing level step in? If there is none, does the cluster wait for the repair?',
  needs: halt.needs,
  unsuited: skippedWhere(({ fences, fenceLevels, clusterService }, { stack }) => {
    if (!fences) return 'this cluster has no fencing';
    if (!managerNamed(clusterService).logsFencing) return 'only Pacemaker reports a failed attempt to fence';
    return fenceLevels?.(stack.preferredActive())[0]?.devices.length === 0
      ? 'its first fencing level is not a power switch; for SBD, see sbd-disk-loss'
      : undefined;
  }),

  async run(stage, victim) {
    const [firstLevel, secondLevel] = stage.faultTargets().fenceLevels?.(victim) ?? [];
    const others = othersThan(stage, victim);
    const broken = fenceDevice({ fails: true }, secondLevel === undefined ? undefined : firstLevel?.devices);
    const repair = async (): Promise<void> => {
      for (const node of others) await stage.heal(broken, node);
    };
    // Allow the takeover this much extra time: Pacemaker tries each device twice, each time for up to the
    // level's `waitMs`.
    const heldUpMs = 2 * (firstLevel?.waitMs ?? stage.detectionMs) + (secondLevel?.waitMs ?? brokenMs) + 5000;
    await stage.window(
      {
        name: 'failover',
        title: `${victim} is halted, and its fence device fails`,
        from: victim,
        cause: 'node-lost',
        heldUpMs,
      },
      async () => {
        for (const node of others) await stage.inject(broken, node);
        await stage.inject(halt, victim);
        if (secondLevel === undefined) {
          await stage.until({ event: 'fence-failed' }, { afterMs: brokenMs });
          await repair();
        }
        await stage.clientsWrite({ timeoutMs: stage.timeouts.takeoverMs + heldUpMs });
        if (secondLevel !== undefined) await repair();
      },
    );
    await serverReturns(stage, halt, victim, `${victim} comes back`);
  },
});
