import { expect } from 'chai';
import { loopInWords } from '../../../../lab/explain/loops/loops.ts';
import { loopFinder } from '../../../../lab/run/cluster/start-loop.ts';
import { parsePacemakerLine } from '../../../../lab/software/pacemaker/log.ts';
import { syslogOfRestarts } from '../../../fakes/cluster-events.ts';

const newFinder = () => {
  const monitors = [{ node: 'nfs01', command: '', parse: parsePacemakerLine }];
  const find = loopFinder({ monitors, retryLimits: undefined });
  return (log: string) => {
    const loop = find(new Map([['nfs01', log]]));
    return loop && loopInWords(loop);
  };
};

describe('a loop in the logs of a cluster that is starting', () => {
  it('is found once it goes on', () => {
    const find = newFinder();
    expect(find(syslogOfRestarts(15))).to.equal(undefined);
    expect(find(syslogOfRestarts(16))).to.equal(
      'nfs01 has started share 15 times, once every 1.0 s; each time, nfs01 logged “exportfs(share): /srv not exported to sv02”',
    );
  });

  it('is not found if it is over, even if the log is read a second time', () => {
    const find = newFinder();
    const log = syslogOfRestarts(15);
    expect([find(log), find(log), find(log + log)]).to.deep.equal([undefined, undefined, undefined]);
  });
});
