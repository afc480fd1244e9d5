import { reboot } from '../lab/faults/reboot.ts';
import { serverReturns, writersRecover } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

export const rebootScenario = usualScenario({
  name: 'reboot',
  title: 'The active server is rebooted cleanly, as after an update',
  question: 'How long do clients wait when the active server is rebooted, and when it comes back?',
  needs: ['power'],

  async run(stage, server) {
    const restart = reboot();
    await stage.window(
      { name: 'handover', title: `${server} shuts down to reboot`, from: server, cause: 'planned' },
      async () => {
        await stage.inject(restart, server);
        await writersRecover(stage);
      },
    );
    await serverReturns(stage, restart, server, `${server} has booted`);
  },

  onProject: {
    hasVictim: true,
    async run(stage, server) {
      const restart = reboot();
      stage.window('reboot', `${server} reboots`);
      await stage.inject(restart, server);
      await stage.heal(restart, server);
      await stage.recover();
    },
  },
});
