import { hasModel } from '../lab/scenario.ts';
import { othersThan, writersRecover } from './parts/recovery.ts';
import { portableScenario } from './parts/usual-checks.ts';
import { rebootActive, rebootServer } from './reboot.ts';

export const rollingReboot = portableScenario({
  name: 'rolling-reboot',
  title: 'Both servers are rebooted in turn, the standby first',
  question: 'Can a freshly booted server take over, as after an update of both?',
  needs: ['power'],
  withoutModel: { breaks: 'all', needsPeer: true },

  async run(stage, server) {
    const standbys = othersThan(stage, server);
    // Without a model, lab may not know which server is the standby.
    const title = hasModel(stage)
      ? 'the standby reboots'
      : standbys.map((each) => `${each} reboots`).join('; then ');
    await stage.window({ name: 'standby', title, from: server, cause: 'none' }, async () => {
      for (const standby of standbys) await rebootServer(stage, standby, { isReliedOn: true });
      await writersRecover(stage);
    });
    // With a model, the service is followed if it has moved. Without one, each server reboots once all the same.
    const last = hasModel(stage) ? await stage.active() : server;
    await stage.baseline(3000);
    await rebootActive(stage, last);
  },
});
