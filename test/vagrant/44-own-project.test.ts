import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { waitFor } from '../../lab/util/time/wait.ts';
import { exampleProject, fixtureProject } from './example-project.ts';
import { hostAddress } from './libvirt-room.ts';
import { commandsIn } from './own-project.ts';
import { standaloneCluster, type Cluster } from './standalone-cluster.ts';

type Commands = ReturnType<typeof commandsIn>;

/** It changes if the clock is set. */
const bootTime = 'grep btime /proc/stat';
const short = ['--set', 'watch.seconds=5', '--set', 'wait.seconds=20'];

describe("a user's Vagrant project with a lone proxy", () => {
  let user: Commands;
  let folder: string;
  let before: { files: string[]; snapshots: string; bootTime: string };
  const snapshots = () => user.vagrant(['snapshot', 'list']);
  const on = async (node: string, command: string) => (await user.lab('ssh', node, '--', command)).stdout;
  /** Vagrant's networks know no way to this address of the host but the default route. */
  const wayOut = `ip route get ${hostAddress} >/dev/null 2>&1 && echo open || echo closed`;

  /** Starts a run, and sends a signal to lab once web1 is off. */
  async function interruptedBy(signal: 'SIGINT' | 'SIGKILL') {
    const running = user.lab('scenario', 'power-cut', '--on', 'web1');
    let progress = '';
    running.stderr.on('data', (chunk: Buffer) => (progress += chunk.toString()));
    const poll = () => ({ done: progress.includes('watch for'), value: true, state: progress });
    await waitFor('the power cut', poll, { timeoutMs: 300_000 });
    running.kill(signal);
    return await running;
  }

  after(() => user.vagrant(['destroy', '--force']));

  it('comes up without a lab.yaml, and lab proposes targets', async () => {
    const project = await fixtureProject('lone-proxy');
    [user, folder] = [commandsIn(project), project.folder];
    const { exitCode, stdout, stderr } = await user.lab('up', './Vagrantfile');
    expect(exitCode, stderr).to.equal(0);
    expect(stdout).to.include('"http://192.168.58.10/"');
  });

  it('refuses a target outside the project, and one that never works', async () => {
    const refusalOf = async (target: string) => {
      await writeFile(join(folder, 'lab.yaml'), `targets: ${target}\n`);
      return (await user.lab('up', './Vagrantfile')).stderr;
    };
    expect(await refusalOf(`web1:http://${hostAddress}/`)).to.include('is not inside the project');
    expect(await refusalOf('web2:http://192.168.58.10/')).to.include('install perl there');
    expect(await refusalOf('http://192.168.58.10:81/')).to.include('cannot connect to 192.168.58.10:81');
  });

  it('names what a partition lacks, before any fault', async () => {
    await writeFile(join(folder, 'lab.yaml'), 'targets: http://192.168.58.10/\n');
    await on('web1', 'echo mine >/root/work');
    await user.vagrant(['snapshot', 'save', 'mine']);
    before = { files: user.files(), snapshots: await snapshots(), bootTime: await on('web1', bootTime) };
    const { exitCode, stderr } = await user.lab('scenario', 'split-brain');
    expect([exitCode, stderr.includes('web2 lacks perl and nft')], stderr).to.eql([69, true]);
  });

  it('finds the proxy with --on each', async () => {
    const records = await user.scenario('hard-halt', '--on', 'each', ...short, '--set', 'wait.seconds=40');
    const results = records.map(({ faults, verdict }) => `${faults[0]?.node} ${verdict}`);
    expect(results).to.eql(['web1 pass', 'web2 pass', 'proxy fail']);
    const failed = records[2]?.checks.filter(({ verdict }) => verdict !== 'pass');
    // The clients resume only if the proxy has got its provisioner again.
    expect(failed?.map(({ name }) => name)).to.eql(['service-returns']);
  });

  it('puts the machines back after Ctrl-C', async () => {
    expect((await interruptedBy('SIGINT')).exitCode).to.equal(130);
    expect(await on('web1', `cat /root/work; ${wayOut}`)).to.equal('mine\nopen');
    const now = { files: user.files(), snapshots: await snapshots(), bootTime: await on('web1', bootTime) };
    expect(now).to.eql(before);
  });

  it('keeps the way out closed from lab inject to lab heal', async () => {
    expect((await user.lab('inject', 'halt', 'web2')).exitCode).to.equal(0);
    expect(await on('web1', wayOut)).to.equal('closed');
    expect((await user.lab('heal')).stdout).to.include('web2');
    expect(await on('web2', `systemctl is-active nginx; ${wayOut}; ls /etc/lab-*`)).to.equal('active\nopen');
  });

  it('saves what the user has done since a kill -9, and names that snapshot', async () => {
    await interruptedBy('SIGKILL');
    expect(await on('proxy', `echo later >/root/work; ${wayOut}`)).to.equal('closed');
    const { stderr } = await user.lab('heal');
    const [name = 'none'] = /lab-saved-[\w-]+/.exec(stderr) ?? [];
    expect(await on('proxy', `cat /root/work || echo undone; ${wayOut}`)).to.equal('undone\nopen');
    await user.vagrant(['snapshot', 'restore', '--no-provision', 'proxy', name]);
    expect(await on('proxy', 'cat /root/work')).to.equal('later');
  });

  it('only halts the machines, even with --purge', async () => {
    expect((await user.lab('down', '--purge')).exitCode).to.equal(0);
    expect((await user.vagrant(['status'])).match(/shutoff/g)).to.have.length(3);
    expect(user.files()).to.eql(before.files);
    expect(await snapshots()).to.include('mine');
  });
});

describe('[long] the example with Patroni', function () {
  this.timeout('1h');
  let user: Commands;
  const servers = ['db1', 'db2', 'db3'];
  /** It asks from the host, because a login costs an emulated machine several seconds. */
  const isPrimary = (node: string): Promise<boolean> =>
    fetch(`http://192.168.56.1${node.at(-1)}:8008/primary`, { signal: AbortSignal.timeout(20_000) }).then(
      ({ ok }) => ok,
      () => false,
    );
  const primaryServer = async () =>
    servers[(await Promise.all(servers.map(isPrimary))).indexOf(true)] ?? expect.fail('no primary');
  const planted = async () => {
    const [record] = await user.scenario('./planted-commits.yaml', '--stack', './Vagrantfile');
    return [record?.verdict, record?.clients[0]?.lost];
  };

  before(async () => {
    const project = await exampleProject('patroni-vagrant');
    const file = 'planted-commits.yaml';
    await cp(join(import.meta.dirname, '..', 'fixtures', 'projects', file), join(project.folder, file));
    // Four emulated machines on two cores need more than 2 s for a login, and have no time for more commits.
    const config = join(project.folder, 'lab.yaml');
    const patient = (await readFile(config, 'utf8')).replace('read-write', '$&&connect_timeout=15');
    await writeFile(config, `${patient}settings: { probe.intervalMs: 1000 }\n`);
    user = commandsIn(project);
    const { exitCode, stderr } = await user.lab('up', './Vagrantfile');
    expect(exitCode, stderr).to.equal(0);
  });
  after(() => user.vagrant(['destroy', '--force']));

  it('recovers from minority-cut in a run', async () => {
    const primary = await primaryServer();
    const waits = ['--set', 'watch.seconds=120', '--set', 'wait.seconds=600'];
    const [record] = await user.scenario(
      'minority-cut',
      '--stack',
      './Vagrantfile',
      '--on',
      primary,
      ...waits,
    );
    expect(record?.broken).to.equal(null);
    expect(record?.final?.health.map(({ ok }) => ok)).to.eql([true, true, true]);
  });

  it('recovers from a partition after lab has ended', async () => {
    const until = (what: string, holds: () => Promise<boolean>) =>
      waitFor(what, async () => ({ done: await holds(), value: true, state: '' }), {
        timeoutMs: 600_000,
        everyMs: 10_000,
      });
    const primary = await primaryServer();
    expect((await user.lab('inject', 'partition', primary)).exitCode).to.equal(0);
    const others = servers.filter((node) => node !== primary);
    await until('a takeover', async () => (await Promise.all(others.map(isPrimary))).includes(true));
    expect((await user.lab('heal')).exitCode).to.equal(0);
    await until('a healthy cluster', async () => (await user.lab('status', '--health')).exitCode === 0);
    // It may be the old one, because Patroni 3.0.2 can overwrite the leader's key from its outdated cache.
    expect((await Promise.all(servers.map(isPrimary))).filter(Boolean)).to.have.length(1);
  });

  it('loses exactly the planted commits', async () => {
    expect(await planted()).to.eql(['fail', 25]);
  });

  it('loses none if it is synchronous', async () => {
    await user.vagrant(['provision'], { SYNCHRONOUS: 'true' });
    expect(await planted()).to.eql(['pass', 0]);
  });
});

describe('[long] a standalone heartbeat-sarge, as a foreign project', () => {
  let cluster: Cluster;
  before(async () => {
    cluster = await standaloneCluster('heartbeat-sarge', ['--clients', '1']);
    await cluster.vagrant('up');
    await writeFile(join(cluster.folder, 'lab.yaml'), "targets: 'sv01:/data/lab'\n");
  });
  after(async () => {
    if (process.env['LAB_TEST_KEEP'] === undefined) await cluster.vagrant('destroy -f');
  });

  it('stalls as long as the built-in stack, within one retry of its client', async () => {
    const { scenario } = commandsIn({ folder: cluster.folder, env: {} });
    const [foreign] = await scenario(
      'hard-halt',
      '--stack',
      './Vagrantfile.faster',
      '--set',
      'watch.seconds=20',
    );
    const [builtIn] = await scenario('hard-halt', '--stack', 'heartbeat-sarge', '--provider', 'qemu');
    expect([foreign?.faults[0]?.node, foreign?.clients[0]?.lost]).to.eql(['nfs01', 0]);
    const [foreignSeconds, builtInSeconds] = [foreign, builtIn].map(
      (run) => run?.windows[0]?.stallSeconds ?? 0,
    );
    // Each retry of TCP doubles the stall.
    expect(Number(foreignSeconds) / Number(builtInSeconds)).to.be.within(0.45, 2.2);
  });
});
