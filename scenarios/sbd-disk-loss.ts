import { diskError } from '../lab/faults/disk-error.ts';
import { skippedWhere } from './parts/skip-reasons.ts';
import { writersRecover } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

export const sbdDiskLoss = usualScenario({
  name: 'sbd-disk-loss',
  title: 'The disks of SBD fail for four times the timeout of the watchdog',
  question: 'Do healthy servers keep running when they lose the SBD disk?',
  unsuited: skippedWhere(({ sbd }) =>
    sbd?.disks === undefined ? 'this cluster does not use disk-based SBD' : undefined,
  ),

  async run(stage, server) {
    const { watchdogMs = 0, disks: { node, names } = { node: '', names: [] } } =
      stage.faultTargets().sbd ?? {};
    const faults = names.map((name) => diskError(name));
    await stage.window(
      { name: 'loss', title: 'the SBD disks fail, then work again', from: server, cause: 'none' },
      async () => {
        for (const fault of faults) await stage.inject(fault, node);
        await stage.observe(4 * watchdogMs);
        for (const fault of faults) await stage.heal(fault, node);
        await stage.observe(watchdogMs);
        await writersRecover(stage);
      },
    );
    await stage.redundant();
    await stage.serviceOn(server);
  },
});
