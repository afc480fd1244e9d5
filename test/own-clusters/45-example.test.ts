import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import { Tuning, worstCrash, type Side } from '../../lab/results/tuning.ts';
import { storiesOf } from '../../reports/run/story.ts';
import { verdictSentence } from '../../reports/run/verdict.ts';
import { lab, workFolder } from '../e2e/rig.ts';
import { below, edited, example, filesOf, folderWith } from './files.ts';
import { notPassed, runOnTwin } from './twin-run.ts';

describe('examples/keepalived [long]', () => {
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

describe('a tuning of examples/keepalived with a slow advert_int', function () {
  this.timeout('50m');
  const files = edited(filesOf('keepalived'), 'keepalived.conf', 'advert_int 1', 'advert_int 3');
  const folder = join(folderWith(below('slow-web', files)), 'slow-web');
  after(() => lab('down', 'slow-web', '--purge'));

  it('shows the untried patch in a dry run', async () => {
    const { status, stdout, stderr } = await lab('tune', folder, '--ride-out', '1.5', '--dry-run');
    expect(status, stderr).to.equal(0);
    expect(stdout).to.match(/^UNTRIED {2}1 change /);
    expect(stdout).to.match(/\+ +advert_int 1$/m);
  });

  it('rehearses its plan on the twin that exists, and writes a patch that applies, and that shortens the stall', async () => {
    const small = ['--set', 'drbd.size=32', '--set', 'probe.intervalMs=500'];
    expect((await lab('up', folder, ...small)).status).to.equal(0);
    await lab('down', 'slow-web');
    const goal = ['--ride-out', '1.5', '--max-stall', '80%'];
    const { status, stdout, stderr } = await lab('tune', folder, ...goal, '--json', ...small);
    expect(status, stderr.slice(-3000) + stdout.slice(0, 1000)).to.equal(0);
    expect(stderr).to.not.include('provision');
    expect(readdirSync(join(workFolder, '.lab', 'slow-web', 'snapshots'))).to.deep.equal(['healthy']);
    const { files: written, ...json } = JSON.parse(stdout) as { files: { patch: string; apply: string } };
    const { changes, proof, rehearsal } = Tuning.parse(json);
    expect(changes.map(({ set }) => set)).to.deep.equal([['advert_int=1']]);
    const stallOf = (side: Side) => worstCrash(proof, side)?.stallSeconds ?? NaN;
    expect(stallOf('after')).to.be.below(stallOf('before') - 3);
    expect(rehearsal).to.include({ verdict: 'pass', isWhole: true });
    for (const costs of [rehearsal?.costs, rehearsal?.undoCosts])
      expect(costs?.map(({ stallSeconds }) => stallSeconds < 1)).to.deep.equal([true]);
    expect(readFileSync(written.apply, 'utf8')).to.include('systemctl reload keepalived');

    expect(readFileSync(join(folder, 'keepalived.conf'), 'utf8')).to.equal(files['keepalived.conf']);
    await execa('git', ['apply', written.patch], { cwd: folder });
    expect(readFileSync(join(folder, 'keepalived.conf'), 'utf8')).to.equal(
      filesOf('keepalived')['keepalived.conf'],
    );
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
