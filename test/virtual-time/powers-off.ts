import { diskError, type Scenario } from '../../index.ts';
import { usualChecks } from '../../scenarios/parts/usual-checks.ts';
import { repairDisk } from '../../scenarios/parts/recovery.ts';

export const scenario: Scenario = {
  name: 'powers-off',
  title: 'The standby loses its disk, and switches itself off as a handler of DRBD would',
  question: 'Does the run go on?',
  needs: ['power'],
  checks: usualChecks,
  async run(stage) {
    const broken = diskError(stage.faultTargets().replication.backingDisk);
    const command = '(sleep 0.3; echo o >/proc/sysrq-trigger) </dev/null >/dev/null 2>&1 &';
    await stage.baseline(1000);
    await stage.window(
      { name: 'off', title: 'nfs02 is off', from: 'nfs01', cause: 'none', outageMs: 12_000, minOutageMs: 0 },
      async () => {
        await stage.inject(broken, 'nfs02');
        await stage.runCommand({ node: 'nfs02', title: 'nfs02 switches itself off', command });
        await stage.observe(12_000);
        await repairDisk(stage, broken, 'nfs02');
        await stage.redundant();
        await stage.caughtUp();
      },
    );
  },
};
