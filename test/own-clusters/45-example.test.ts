import { expect } from 'chai';
import { lab } from '../e2e/rig.ts';
import { example } from './files.ts';
import { notPassed, runOnTwin } from './twin-run.ts';

describe('examples/keepalived', () => {
  after(() => lab('down', 'keepalived', '--purge'));

  it('passes hard-halt, and reads back what the clients uploaded through the web server', async () => {
    const record = await runOnTwin('hard-halt', example('keepalived'));
    expect(notPassed(record)).to.deep.equal([]);
    expect(record.phases[0]?.governedBy).to.equal('advert_int=1 (keepalived.conf:12)');
    for (const { acknowledged, readBacks } of record.clients)
      expect(readBacks.filter(({ records }) => records >= Math.max(acknowledged, 20))).to.have.length(3);
  });
});
