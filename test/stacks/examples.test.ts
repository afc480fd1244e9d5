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

describe('examples/lost-locks', () => {
  after(() => lab('down', 'lost-locks', '--purge'));

  it('fails hard-halt only for its locks, and passes with the remedy', async () => {
    const failed = await runOnTwin('hard-halt', example('lost-locks'));
    expect(failed.checks.filter(({ verdict }) => verdict !== 'pass').map(({ name }) => name)).to.deep.equal([
      'locks-kept',
    ]);
    const remedy = ['nfsd.nfs_shared_infodir=/srv/nfs/nfsinfo', 'nfsd.nfs_server_scope=nfs'];
    expect(notPassed(await runOnTwin('hard-halt', example('lost-locks'), ...remedy))).to.deep.equal([]);
  });
});
