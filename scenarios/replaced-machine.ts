import { powerOff } from '../lab/faults/power-off.ts';
import { shellQuote } from '../lab/util/programs/shell-quote.ts';
import { serverReturns } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

const powerLoss = powerOff();
const markerFile = '/run/lab-replaced';

/**
 * This unit simulates a new machine: at the next boot it deletes the state of the cluster software, but keeps
 * the configuration files.
 */
const wipeStateUnit = `[Unit]
Before=drbd.service heartbeat.service corosync.service pacemaker.service
[Service]
Type=oneshot
ExecStart=-/usr/bin/find /var/lib/heartbeat /var/lib/pacemaker /var/lib/corosync /var/lib/drbd /var/lib/nfs -xdev -type f -size +0 -delete
ExecStart=/bin/sh -c 'echo replaced > ${markerFile}; systemctl disable --no-reload lab-replaced.service'
[Install]
WantedBy=multi-user.target
`;

export const replacedMachine = usualScenario({
  name: 'replaced-machine',
  title: 'The active server loses power, and comes back with its data disk but without any other state',
  question: 'Does a new machine with the disk of a lost server join without a split brain?',
  needs: powerLoss.needs,

  async run(stage, victim) {
    await stage.window(
      { name: 'failover', title: `${victim} has no power`, from: victim, cause: 'node-lost' },
      async () => {
        await stage.runCommand({
          node: victim,
          title: `${victim} will boot as a new machine`,
          command: `printf %s ${shellQuote(wipeStateUnit)} > /etc/systemd/system/lab-replaced.service && systemctl enable --no-reload lab-replaced.service && sync -f /`,
        });
        await stage.inject(powerLoss, victim);
        await stage.clientsWrite();
      },
    );
    await serverReturns(stage, powerLoss, victim, `a new ${victim} boots with the old disk`);
    await stage.see({
      node: victim,
      what: 'the marker file of the new machine',
      command: `cat ${markerFile}`,
      prints: /^replaced/,
    });
  },
});
