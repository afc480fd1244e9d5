import { expect } from 'chai';
import { lab } from '../e2e/rig.ts';
import { example } from '../own-clusters/files.ts';
import { notPassed, runOnTwin } from '../own-clusters/twin-run.ts';

/** Beside hard-halt: a partition, what the cluster exists for, and scenarios that act differently on it. */
const scenarios = {
  'quorum-device': ['minority-cut', 'quorum-device-loss'],
  'three-nodes': ['minority-cut', 'cut-while-booting'],
  sbd: ['fencing-race', 'sbd-disk-loss', 'standby-loss'],
  'shared-disk': ['fencing-race', 'planned-switchover'],
  'two-services': ['fencing-race', 'one-link-cut', 'fence-device-fails'],
  keepalived: ['planned-switchover'],
};

for (const [name, further] of Object.entries(scenarios))
  describe(`examples/${name}`, () => {
    after(() => lab('down', name, ...(process.env['LAB_TEST_KEEP'] === undefined ? ['--purge'] : [])));

    for (const scenario of ['hard-halt', ...further])
      it(`passes ${scenario}`, async () => {
        const record = await runOnTwin(scenario, example(name));
        expect(notPassed(record), JSON.stringify(record.checks)).to.deep.equal([]);
      });
  });
