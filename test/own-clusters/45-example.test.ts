import { join } from 'node:path';
import { expect } from 'chai';
import { storiesOf } from '../../reports/run/story.ts';
import { verdictSentence } from '../../reports/run/verdict.ts';
import { lab } from '../e2e/rig.ts';
import { example, folderWith } from './files.ts';
import { notPassed, runOnTwin } from './twin-run.ts';

describe('examples/keepalived', () => {
  after(() => lab('down', 'keepalived', '--purge'));

  it('passes hard-halt, and reads back what the clients uploaded through the web server', async () => {
    const record = await runOnTwin(
      'hard-halt',
      example('keepalived'),
      'drbd.size=32',
      'probe.intervalMs=500',
    );
    expect(notPassed(record)).to.deep.equal([]);
    expect(record.phases[0]?.governedBy).to.equal('advert_int=1 (keepalived.conf:12)');
    for (const { acknowledged, readBacks } of record.clients)
      expect(readBacks.filter(({ records }) => records >= Math.max(acknowledged, 20))).to.have.length(3);
  });
});

describe('a twin of keepalived without a disk [long]', () => {
  const conf = `vrrp_script alive {
  script "killall -0 haproxy"
}
vrrp_instance front {
  interface eth0
  virtual_router_id 7
  virtual_ipaddress {
    192.0.2.100/24
  }
  track_script {
    alive
  }
}
`;
  const folder = join(folderWith({ 'front/keepalived.conf': conf }), 'front');
  after(() => lab('down', 'front', '--purge'));

  it('passes hard-halt, with the default interval, and says that no data was checked', async () => {
    const record = await runOnTwin('hard-halt', folder);
    expect(notPassed(record)).to.deep.equal([]);
    expect(record.phases[0]?.governedBy).to.equal('advert_int=1');
    expect(verdictSentence(record)).to.include('no data was checked');
    expect(JSON.stringify(storiesOf(record))).to.not.match(/does not run|DRBD/);
  });
});
