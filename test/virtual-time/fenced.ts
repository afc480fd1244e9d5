import { noAcknowledgedWriteLost, type Scenario } from 'failover-lab';

export const scenario: Scenario = {
  name: 'fenced',
  title: 'The active server has the standby rebooted by the power switch',
  question: 'Does it matter how soon lab hears of it?',
  needs: ['power'],
  checks: [noAcknowledgedWriteLost],
  async run(stage) {
    const command = '{ echo 1 reboot nfs02 >&0; head -n 1; } <>/dev/virtio-ports/lab.fence';
    await stage.window({ name: 'reboot', title: 'nfs02 boots', from: 'nfs01', cause: 'none' }, async () => {
      await stage.runCommand({ node: 'nfs01', title: 'nfs01 fences nfs02', command });
      await stage.observe(5000);
      await stage.clientsWrite();
    });
  },
};
