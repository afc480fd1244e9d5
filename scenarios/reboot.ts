import { reboot } from '../lab/faults/reboot.ts';
import { hasModel, type BasicStage } from '../lab/scenario.ts';
import { serverReturns, writersRecover } from './parts/recovery.ts';
import { portableScenario } from './parts/usual-checks.ts';

export const rebootScenario = portableScenario({
  name: 'reboot',
  title: 'The active server is rebooted cleanly, as after an update',
  question: 'How long do clients wait when the active server is rebooted, and when it comes back?',
  needs: ['power'],
  withoutModel: { breaks: 'active' },
  run: rebootActive,
});

export async function rebootActive(stage: BasicStage, server: string): Promise<void> {
  if (!hasModel(stage)) {
    // Nothing shows when the handover has ended, so it shares a window with the return.
    const window = { name: 'reboot', title: `${server} reboots`, from: server, cause: 'planned' } as const;
    await stage.window(window, () => rebootServer(stage, server));
    return;
  }
  const restart = reboot();
  await stage.window(
    { name: 'handover', title: `${server} shuts down to reboot`, from: server, cause: 'planned' },
    async () => {
      await stage.inject(restart, server);
      await writersRecover(stage);
    },
  );
  await serverReturns(stage, restart, server, `${server} has booted`);
}

/** Reboots a server, and waits until the cluster is redundant again. */
export async function rebootServer(
  stage: BasicStage,
  server: string,
  { isReliedOn = false } = {},
): Promise<void> {
  const restart = reboot();
  await stage.inject(restart, server);
  await stage.heal(restart, server);
  await stage.redundant({ isReliedOn });
}
