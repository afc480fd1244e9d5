import { expect } from 'chai';
import { execa } from 'execa';
import { waitFor } from '../../lab/util/time/wait.ts';
import { isActive, isInSync, standaloneCluster, writingThrough, type Cluster } from './standalone-cluster.ts';

/** Each stack also tries other options, because a cluster takes minutes to build. */
describe('a client of a standalone cluster writes through a failover', function () {
  this.timeout(60 * 60_000);
  let cluster: Cluster;
  afterEach(async function () {
    if (process.env['LAB_TEST_KEEP'] === undefined || this.currentTest?.state === 'passed')
      await cluster.vagrant('destroy -f');
  });

  async function up(stack: string, flags: string[] = [], env: NodeJS.ProcessEnv = {}): Promise<void> {
    cluster = await standaloneCluster(stack, ['--clients', '1', ...flags]);
    await cluster.vagrant('up', env);
    expect(Object.keys(await cluster.complete())).to.have.length(3);
  }

  async function crash(active = 'nfs01', standby = 'nfs02'): Promise<void> {
    await cluster.vagrant(`halt -f ${active}`);
    await cluster.until(standby, isActive);
  }

  it('pacemaker-nfs, which fences a server that hangs, and takes in a new one', async () => {
    await up('pacemaker-nfs');
    const { failures } = await writingThrough(cluster, {}, async () => {
      const boot = await cluster.on(
        'nfs01',
        'cat /proc/sys/kernel/random/boot_id; systemd-run --on-active=2 halt -f -f',
      );
      await cluster.until('nfs02', isActive);
      await cluster.until('nfs01', `! grep ${boot} /proc/sys/kernel/random/boot_id && ${isInSync}`);
      await cluster.vagrant('destroy -f nfs01');
      await cluster.vagrant('up');
      await cluster.until(
        'nfs01',
        `${isInSync} && crm_resource --wait && ! cibadmin -Q -o constraints | grep drbd-fence`,
      );
      await crash('nfs02', 'nfs01');
    });
    expect(failures).to.equal(0);
    await cluster.vagrant('halt -f');
    await waitFor(
      'fence.rb to end',
      async () => {
        const { stdout } = await execa('pgrep', ['-af', 'fence[.]rb'], { reject: false });
        return stdout === '' ? { done: true, value: true } : { done: false, state: stdout };
      },
      { timeoutMs: 90_000, everyMs: 1000 },
    );
  });

  it('pacemaker-centos7, with other names', async () => {
    await up('pacemaker-centos7', ['--servers', 'west,east', '--client-prefix', 'app']);
    const { failures } = await writingThrough(cluster, { client: 'app01' }, () => crash('west', 'east'));
    expect(failures, 'errors of the soft mount').to.be.above(0);
  });

  it('heartbeat-etch-apache, in another network that the host can reach', async () => {
    await up('heartbeat-etch-apache', [], {
      LAB_NETWORK: '10.77.1',
      LAB_HOST_ACCESS: 'on',
      LAB_CONSOLE: 'on',
    });
    await writingThrough(cluster, { address: '10.77.1.20' }, crash);
    const page = await fetch('http://10.77.1.20/', { signal: AbortSignal.timeout(60_000) });
    expect(await page.text()).to.contain('This page moves with heartbeat.');
    const { stdout } = await execa('virsh', ['domdisplay', 'heartbeat-etch-apache-nfs02']);
    expect(stdout).to.contain('vnc://127.0.0.1');
  });

  it('heartbeat-etch-iscsi, on real disks; a new client keeps the data of its LUN', async () => {
    await up('heartbeat-etch-iscsi', ['--disk']);
    expect(await cluster.on('nfs01', 'losetup -a; lsblk -nrs -o TYPE /dev/vol/data')).to.equal('lvm\ndisk');
    await cluster.on('sv01', 'echo first >/mnt/lun/kept; sync');
    for (const command of ['destroy -f sv01', 'up', 'reload sv01']) await cluster.vagrant(command);
    expect(await cluster.on('sv01', 'cat /mnt/lun/kept; systemctl is-active chrony')).to.equal(
      'first\nactive',
    );
    expect(await writingThrough(cluster, {}, crash)).to.include({ failures: 0 });
  });

  it('heartbeat-lenny-vm', async () => {
    await up('heartbeat-lenny-vm');
    expect((await writingThrough(cluster, {}, crash)).stallSeconds, 'deadtime').to.be.above(25);
  });
});
