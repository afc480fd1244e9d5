import { expect } from 'chai';
import {
  checksNotPassed,
  halt,
  intervalMs,
  measure,
  realCluster,
  removeCluster,
  sshConfig,
  type RealCluster,
} from './cluster.ts';
import { stallOnWire } from './wire.ts';

describe('lab measure on pacemaker-nfs [long]', () => {
  let cluster: RealCluster;
  before(async () => (cluster = await realCluster('pacemaker-nfs')));
  after(() => removeCluster('pacemaker-nfs'));
  after(() => {
    cluster.close();
  });

  it('gives a planned move and its way back a window each', async () => {
    const ssh = `ssh -F ${sshConfig} nfs01`;
    const moves = `${ssh} crm_standby -v on; sleep 50; ${ssh} 'crm_standby -v off && sleep 20 && crm_standby -N nfs02 -v on && sleep 50 && crm_standby -N nfs02 -v off'`;
    const { record, report } = await measure([...cluster.targets, ...cluster.following, '--', moves]);
    expect(checksNotPassed(record), report).to.deep.equal([]);
    const windows = record.windows.filter(({ name }) => !name.startsWith('stall'));
    expect(windows.map(({ name, phases }) => [name, phases[0]?.name])).to.deep.equal([
      ['failover', 'release'],
      ['failback', 'release'],
    ]);
  });

  it('measures a halt as a packet capture does, follows the server through its fencing, and ends by itself', async () => {
    const { record, report, file } = await cluster.capture(() =>
      measure([
        ...cluster.targets,
        ...cluster.following,
        '--max-stall',
        '180',
        '--name',
        'Drill',
        ...halt('nfs01'),
      ]),
    );
    expect(checksNotPassed(record), report).to.deep.equal([]);
    for (const { name, stallSeconds } of record.clients) {
      const onWire = stallOnWire(file, name, intervalMs);
      if (process.env['LAB_TEST_VERBOSE'] !== undefined)
        process.stdout.write(`${name} ${stallSeconds} ${onWire}\n`);
      expect(stallSeconds, name).to.be.closeTo(onWire, 0.5);
    }
    expect(record.measurement).to.deep.include({ endedBy: 'quiet', leftovers: [] });
    expect(record.measurement?.takeovers.map(({ to }) => to)).to.deep.equal(['nfs02']);
    expect(record.phases.map(({ name }) => name)).to.include.members(['detect', 'fence', 'promote', 'serve']);
    expect(record.measurement?.cautions.join()).to.contain('The journal of nfs01 did not survive its reboot');
  });

  it('inspects an outage that lasts, and names its cause', async () => {
    const stop = [
      '--',
      'ssh',
      '-F',
      sshConfig,
      'nfs02',
      'nft "add table ip t; add chain ip t c { type filter hook input priority 0; }; add rule ip t c tcp dport 2049 drop"',
    ];
    const { status, record } = await measure([
      ...cluster.targets,
      ...cluster.following,
      '--for',
      '80s',
      ...stop,
    ]);
    expect(status).to.equal(1);
    expect(record.phases.map(({ cause }) => cause)).to.include('firewall-rule');
    expect(record.measurement?.leftovers.join()).to.match(/could not remove the folder \S+ on sv01/);
  });
});
