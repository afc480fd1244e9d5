import { reboot } from '../lab/faults/reboot.ts';
import { othersThan, writersRecover } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';
import { rebootScenario } from './reboot.ts';

export const rollingReboot = usualScenario({
  name: 'rolling-reboot',
  title: 'Both servers are rebooted in turn, the standby first',
  question: 'Can a freshly booted server take over, as after an update of both?',
  needs: ['power'],

  async run(stage, server) {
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
});
