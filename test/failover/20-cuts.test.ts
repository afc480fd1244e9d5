// The other two failures of the mission, on the cluster that hard-halt has frozen.
import { expect } from 'chai';
import { overlapsOf } from '../../lab/results/cluster/overlaps.ts';
import { lab } from '../e2e/rig.ts';
import { soundRun } from '../e2e/sound-run.ts';
import { expectKnownLoss, expectNothingLeft, namesWith } from './outcomes.ts';

describe('heartbeat-sarge service-cable-cut', () => {
  it('makes both servers active, and loses the writes of one', async () => {
    const { record, outcome } = await soundRun('service-cable-cut', 'heartbeat-sarge');
    expect(outcome.status).to.equal(1);
    expectKnownLoss(record, 'heartbeat-sarge', 'service-cable-cut');
    expect(record.faults.map(({ name, node }) => `${name} ${node}`)).to.deep.equal(['link-cut nfs01']);
    expect(namesWith(record, 'fail')).to.include('never-two-active');
    expect(overlapsOf(record.tenures).map(({ of }) => of)).to.include('replica');
  });
});

describe('heartbeat-sarge split-brain', () => {
  it('sees two primaries, counts what their recovery discards, and ends with equal replicas', async () => {
    const { record } = await soundRun('split-brain', 'heartbeat-sarge');
    expectKnownLoss(record, 'heartbeat-sarge', 'split-brain');
    expect(record.windows.map(({ name }) => name)).to.deep.equal(['split', 'recovery']);
    expect(overlapsOf(record.tenures).map(({ of }) => of)).to.include.members(['address', 'replica']);
    expect(namesWith(record, 'pass')).to.include.members(['replicas-identical', 'redundancy-restored']);
  });
});

describe('heartbeat-sarge after lab down --purge', () => {
  it('has left no process and no file', () => expectNothingLeft('heartbeat-sarge'));
});

describe('pacemaker-centos7 split-brain [long]', () => {
  after(() => lab('down', 'pacemaker-centos7', '--purge'));

  it('sees two primaries, and counts what their recovery discards', async () => {
    const { record } = await soundRun('split-brain', 'pacemaker-centos7');
    expectKnownLoss(record, 'pacemaker-centos7', 'split-brain');
    expect(overlapsOf(record.tenures).map(({ of }) => of)).to.include('replica');
    expect(namesWith(record, 'pass')).to.include.members(['replicas-identical', 'redundancy-restored']);
  });
});
