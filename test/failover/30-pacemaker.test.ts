import { basename } from 'node:path';
import { expect } from 'chai';
import { fencingRace } from '../../scenarios/fencing-race.ts';
import { hardHalt } from '../../scenarios/hard-halt.ts';
import { lab } from '../e2e/rig.ts';
import { expectVerdict, soundRun } from '../e2e/sound-run.ts';
import { folderWith, smallCluster } from '../own-clusters/files.ts';
import { notPassed, runOnTwin } from '../own-clusters/twin-run.ts';
import { expectPhasesToAddUp } from '../stacks/stack-survives.ts';
import { expectNothingLeft, victimsOf } from './outcomes.ts';

const shorterWaits = ['nfs.leaseTime=15', 'nfs.graceTime=15', 'drbd.size=64', 'probe.intervalMs=500'];

describe('pacemaker-nfs', () => {
  it('fences a halted server, takes over without a loss, and gets the server back', async () => {
    const run = await soundRun('hard-halt', 'pacemaker-nfs', shorterWaits);
    expectVerdict(run, hardHalt.checks.length);
    expectPhasesToAddUp(run.record, ['detect', 'fence', 'promote', 'mount']);
    expect(victimsOf(run.record)).to.deep.equal(['nfs01']);
    expect(run.record.final?.active).to.deep.equal(['nfs02']);
  });

  it('lets the active server win a fencing race', async () => {
    const run = await soundRun('fencing-race', 'pacemaker-nfs', shorterWaits);
    expectVerdict(run, fencingRace.checks.length);
    expect(victimsOf(run.record)).to.deep.equal(['nfs02']);
    expect(run.record.final?.active).to.deep.equal(['nfs01']);
  });

  it('leaves no process and no file behind', () => expectNothingLeft('pacemaker-nfs'));
});

describe('a twin with Pacemaker', () => {
  it('passes hard-halt, and its server joins again after the boot', async () => {
    const path = folderWith(smallCluster);
    const record = await runOnTwin('hard-halt', path, 'probe.intervalMs=500').finally(() =>
      lab('down', basename(path).toLowerCase(), '--purge'),
    );
    expect(notPassed(record)).to.deep.equal([]);
    expectPhasesToAddUp(record, ['detect', 'fence', 'promote', 'mount']);
    expect(victimsOf(record)).to.deep.equal([record.faults[0]?.node]);
    for (const { acknowledged, lost } of record.clients)
      expect([acknowledged > 20, lost]).to.deep.equal([true, 0]);
  });
});
