import { expect } from 'chai';
import { keptClusterHelp, isWorthKeeping } from '../../../../lab/cli/labs/kept-cluster.ts';
import { heartbeatSarge } from '../../../../provisioners/heartbeat-sarge.ts';

describe('a cluster that is kept after a run', () => {
  it('is one that did not pass, and came up', () => {
    const run = { verdict: 'fail', broken: null, accelerator: 'tcg' } as const;
    expect(isWorthKeeping(run)).to.equal(true);
    expect(isWorthKeeping({ ...run, verdict: 'unknown', broken: 'SSH was lost' })).to.equal(true);
    expect(isWorthKeeping({ ...run, verdict: 'pass' })).to.equal(false);
    expect(isWorthKeeping({ verdict: 'unknown', broken: 'no memory', accelerator: 'none' })).to.equal(false);
  });

  it('is introduced with the commands that look at it and remove it', () => {
    const text = keptClusterHelp({ name: 'mine', stack: heartbeatSarge });
    for (const command of ['lab ssh nfs01 --name mine', 'lab logs --name mine', 'lab down mine --purge'])
      expect(text).to.contain(command);
  });
});
