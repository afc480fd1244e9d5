import { expect } from 'chai';
import { isActive, isInSync, standaloneCluster, writingThrough, type Cluster } from './standalone-cluster.ts';

describe('a standalone heartbeat-sarge on real machines', function () {
  this.bail(true);
  let cluster: Cluster;
  before(async () => {
    cluster = await standaloneCluster('heartbeat-sarge');
  });
  after(async () => {
    if (process.env['LAB_TEST_KEEP'] === undefined) await cluster.vagrant('destroy -f');
  });

  async function expectHealthy(): Promise<void> {
    await cluster.until('nfs01', `${isInSync} && ${isActive} && ip addr | grep 192.168.33.20/`);
    for (const client of ['sv01', 'sv02'])
      expect(await cluster.on(client, 'touch /data/lab/again; cat /data/lab/kept')).to.equal('first');
  }

  async function expectNoErrors(...commands: string[]): Promise<void> {
    const { failures } = await writingThrough(cluster, {}, async () => {
      for (const command of commands) await cluster.vagrant(command);
      await expectHealthy();
    });
    expect(failures).to.equal(0);
  }

  it('is built when the last machine is up, in any order', async () => {
    await cluster.vagrant('up sv02');
    expect(await cluster.complete()).to.deep.equal({});
    await cluster.vagrant('up nfs02 sv01 nfs01');
    expect(await cluster.complete()).to.have.keys('nfs01', 'nfs02', 'sv01', 'sv02');
    await cluster.on('sv01', 'echo first >/data/lab/kept');
    await expectHealthy();
  });

  it('changes nothing when it is provisioned twice', async () => {
    const before = await cluster.complete();
    for (const command of ['provision', 'provision']) await cluster.vagrant(command);
    expect(await cluster.complete()).to.deep.equal(before);
    await expectHealthy();
  });

  it('refuses another setting, and names it', async () => {
    await cluster.write('--set', 'deadtime=6');
    expect(await cluster.vagrant('up').catch(String)).to.match(/deadtime 10.*deadtime 6/);
    await cluster.write();
  });

  it('has its mounts again after halt and up', async () => {
    await cluster.vagrant('halt');
    await cluster.vagrant('up');
    expect(await cluster.on('sv02', 'findmnt -n -o FSTYPE /data')).to.equal('nfs');
    await expectHealthy();
  });

  it('serves on while the active server is reloaded with more memory', async () => {
    await cluster.write('--memory', '768');
    await expectNoErrors('reload nfs01');
    expect(Number(await cluster.on('nfs01', "free -m | awk '/Mem/ { print $2 }'"))).to.be.above(600);
  });

  it('wakes with the right time, also if the servers are suspended far apart', async () => {
    await cluster.on('sv01', 'date -s yesterday');
    await cluster.vagrant('suspend nfs01');
    await cluster.until('nfs02', `${isActive} && grep cs:WFConnection /proc/drbd`);
    await cluster.vagrant('suspend');
    await cluster.vagrant('resume');
    await expectHealthy();
    for (const node of ['sv01', 'nfs01'])
      await cluster.until(node, `[ $(date +%s) -gt ${Math.round(Date.now() / 1000)} ]`);
  });

  it('takes in a new client and a new standby', () => expectNoErrors('destroy -f sv02 nfs02', 'up'));

  it('fails over when the active server is destroyed, and copies the data to a new one', () =>
    expectNoErrors('destroy -f nfs01', 'up'));

  it('adds a third client with two processors', async () => {
    await cluster.vagrant('up sv03', { LAB_CLIENTS: '3', LAB_CPUS: '2' });
    expect(await cluster.on('sv03', 'nproc; cat /data/lab/kept')).to.equal('2\nfirst');
  });
});
