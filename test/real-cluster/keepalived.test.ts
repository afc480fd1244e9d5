import { join } from 'node:path';
import { expect } from 'chai';
import { checksNotPassed, halt, measure, realCluster, removeCluster, type RealCluster } from './cluster.ts';

const example = join(import.meta.dirname, '..', '..', 'examples', 'keepalived');

describe('lab measure on a web server with keepalived [long]', () => {
  let cluster: RealCluster;
  before(async () => (cluster = await realCluster(example)));
  after(() => removeCluster(example));
  after(() => {
    cluster.close();
  });

  it('measures a halt through an address, and reads the servers with sudo', async () => {
    const targets = ['sv01:http://192.0.2.100', 'sv02:tcp://192.0.2.100:80'];
    const { record, report } = await measure([...targets, ...cluster.following, '--sudo', ...halt('web1')]);
    expect(checksNotPassed(record), report).to.deep.equal([]);
    expect(record.measurement?.takeovers.map(({ from, to }) => [from, to])).to.deep.equal([['web1', 'web2']]);
    expect(record.phases[0]).to.include({ name: 'detect', governedBy: 'advert_int=1' });
    expect(record.stallSeconds).to.be.above(3);
  });
});
