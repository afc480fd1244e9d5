import { reboot } from '../lab/faults/reboot.ts';
import type { Scenario } from '../lab/scenario.ts';
import { othersThan, writersRecover } from './parts/recovery.ts';
import { usualChecks } from './parts/usual-checks.ts';
import { rebootScenario } from './reboot.ts';

export const rollingReboot: Scenario = {
  name: 'rolling-reboot',
  title: 'The standby is rebooted, and as soon as it is up to date, the active server',
  question: 'Can a server take over that has just booted, as after an update of both?',
  needs: ['power'],

  async run(stage) {
    const server = await stage.active();
    await stage.baseline(3000);
    await stage.window(
      { name: 'standby', title: 'the standby reboots', from: server, cause: 'none' },
      async () => {
        for (const standby of othersThan(stage, server)) {
          const restart = reboot();
          await stage.inject(restart, standby);
          await stage.heal(restart, standby);
          await stage.redundant();
        }
        await writersRecover(stage);
      },
    );
    await rebootScenario.run(stage);
  },

  checks: usualChecks,
};
