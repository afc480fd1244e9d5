import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import type { RunRecord } from '../../lab/results/record.ts';
import {
  checksNotPassed,
  clients,
  halt,
  intervalMs,
  measure,
  realCluster,
  removeCluster,
  sshConfig,
  type RealCluster,
} from './cluster.ts';
import { stallOnWire } from './wire.ts';

/** The grace period is short, to save time, but a slow client can still reclaim its lock. */
const settings = { 'nfs.leaseTime': 30, 'nfs.graceTime': 30, 'drbd.size': 32 };

describe('lab measure on heartbeat-sarge', () => {
  let cluster: RealCluster;
  before(async () => (cluster = await realCluster('heartbeat-sarge', settings)));
  after(() => removeCluster('heartbeat-sarge'));
  after(() => {
    cluster.close();
  });
  const onServer = (command: string) => ['--', 'ssh', '-F', sshConfig, 'nfs01', command];
  const records = '/data/export/lab/drill/*/records';

  it('counts a planted loss exactly [long]', async () => {
    const wipe = `for file in ${records}; do dd if=/dev/zero of=$file bs=128 seek=5 count=7 conv=notrunc,fsync; done`;
    const { status, record } = await measure([...cluster.targets, '--for', '10s', ...onServer(wipe)]);
    expect(status).to.equal(1);
    for (const { name, lost, damaged, readBacks } of record.clients) {
      const reader = `client ${clients.find((other) => other !== name)}`;
      expect({ lost, damaged }).to.deep.equal({ lost: 7, damaged: 0 });
      expect(readBacks.map((each) => [each.reader, each.missing])).to.deep.equal([[reader, [[5, 11]]]]);
    }
    expect(record.clients).to.have.length(2);
  });

  it('notices that the server has dropped a lock [long]', async () => {
    const drop = 'echo /data >/proc/fs/nfsd/unlock_filesystem';
    const { status, record, report } = await measure([...cluster.targets, '--for', '15s', ...onServer(drop)]);
    expect(status).to.equal(1);
    expect(record.locks).to.include({ outcome: 'lost', holder: 'sv01', contender: 'sv02' });
    expect(report.replaceAll('\n', ' ')).to.contain('A file lock was lost; lab does not know why.');
  });

  it('runs on the client itself, and reads its own writes past the cache [long]', async () => {
    const root = join(import.meta.dirname, '..', '..');
    const modules = execFileSync('npm', ['ls', '--omit=dev', '--all', '--parseable'], {
      cwd: root,
      encoding: 'utf8',
    })
      .split('\n')
      .flatMap((path) => /node_modules\/.*/.exec(path)?.[0] ?? [])
      .filter((path) => !path.includes('esbuild'));
    const { files } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { files: string[] };
    expect(files).to.include('dist');
    const packed = [
      '-C',
      root,
      'package.json',
      'bin',
      'dist',
      ...modules,
      '-C',
      dirname(process.execPath),
      'node',
    ];
    const ssh = ['-F', sshConfig, 'sv01'];
    await execa('tar', ['-ch', ...packed], { buffer: false }).pipe('ssh', [
      ...ssh,
      'mkdir lab && tar -x -C lab',
    ]);
    // Nothing breaks the cluster, but the client's own firewall blocks the server for five seconds.
    const block =
      "until ls /data/lab/drill/*/records; do sleep 1; done; sleep 20; nft 'add table ip t; add chain ip t c { type filter hook input priority 0; }; add rule ip t c tcp sport 2049 drop'; sleep 5; nft delete table ip t";
    const [{ stdout }] = await Promise.all([
      execa(
        'ssh',
        [
          ...ssh,
          `lab/node lab/bin/lab.js measure ${cluster.folder} --for 40s --set probe.intervalMs=${intervalMs} --json; rm -r lab lab-results .cache`,
        ],
        { reject: false },
      ),
      cluster.on('sv01', block),
    ]);
    const [record] = JSON.parse(stdout) as [RunRecord];
    expect(checksNotPassed(record)).to.deep.equal([]);
    expect(record.stallSeconds).to.be.within(4, 15);
    expect(record.clients[0]).to.include({ name: 'local', lost: 0, workload: 'nfs-append' });
    expect(record.clients[0]?.readBacks[0]?.reader).to.equal('client local, past its cache');
  });

  describe("a halt, while the standby's clock is a minute ahead and a client's connection breaks", () => {
    const survivors = [...clients, 'nfs02'];
    let fingerprints: string[][];
    let run: Awaited<ReturnType<typeof measure>> & { file: string };

    before(async () => {
      await cluster.on('nfs02', "systemctl stop chrony && date -s '+60 seconds'");
      fingerprints = await Promise.all(survivors.map(cluster.fingerprintOf));
      const args = [...cluster.targets, ...cluster.following, '--max-stall', '120'];
      run = await cluster.capture(() =>
        measure(
          [...args, ...halt('nfs01')],
          [
            [/sv02 is blocked/, cluster.cable.cut],
            [/sv01 works again/, cluster.cable.mend],
          ],
        ),
      );
    });

    it('passes, and keeps the data and the lock', () => {
      expect(checksNotPassed(run.record), run.report).to.deep.equal([]);
      expect(run.record.clients.map(({ name, lost }) => [name, lost])).to.deep.equal([
        ['sv01', 0],
        ['sv02', 0],
      ]);
      expect(run.record.locks?.outcome).to.equal('kept');
    });

    it('agrees with a packet capture within half a second, also for the client that was cut off', () => {
      expect(run.progress).to.contain('lab has no connection to sv02');
      for (const { name, stallSeconds } of run.record.clients) {
        const onWire = stallOnWire(run.file, name, intervalMs);
        if (process.env['LAB_TEST_VERBOSE'] !== undefined)
          process.stdout.write(`${name} ${stallSeconds} ${onWire}\n`);
        expect(onWire).to.be.above(8);
        expect(stallSeconds, name).to.be.closeTo(onWire, 0.5);
      }
    });

    it('says who took over and where the time went, in spite of the wrong clock', () => {
      expect(run.record.measurement?.takeovers.map(({ from, to }) => [from, to])).to.deep.equal([
        ['nfs01', 'nfs02'],
      ]);
      const [detect] = run.record.phases;
      expect(detect).to.include({ name: 'detect', governedBy: 'deadtime=10' });
      expect(detect?.seconds).to.be.within(5, 25);
      expect(run.record.measurement?.cautions.join()).to.match(/The clock of nfs02 was [56]\d s ahead/);
    });

    it('leaves nothing behind, and changes nothing', async () => {
      expect(run.record.measurement?.leftovers).to.deep.equal([]);
      for (const [n, node] of survivors.entries()) {
        const [before = [], after] = [fingerprints[n], await cluster.fingerprintOf(node)];
        const added = after.filter((line) => !before.includes(line));
        const removed = before.filter((line) => !after.includes(line));
        expect({ node, added, removed }).to.deep.equal({ node, added: [], removed: [] });
        expect(after.length).to.be.above(100);
      }
      const aheadSeconds = Number(await cluster.on('nfs02', 'date +%s')) - Date.now() / 1000;
      expect(aheadSeconds).to.be.closeTo(60, 10);
    });
  });
});
