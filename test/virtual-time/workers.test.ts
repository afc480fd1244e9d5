import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import { digestOf } from '../../lab/results/digest.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { hostClock } from '../../lab/util/time/lab-clock.ts';
import { waitFor } from '../../lab/util/time/wait.ts';
import { lab, labWhen, processesLeft, workFolder } from '../e2e/rig.ts';
import { expectUnchanged, recordsIn, twice, undisturbedRuns } from './shared-cluster.ts';

const sideBySide = [...twice, '--jobs', '2'];
const secondMeasures = /run 2 of 2: inject/;

function workers(): number[] {
  return readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry))
    .filter((pid) => {
      try {
        const [words = '', env = ''] = ['cmdline', 'environ'].map((name) =>
          readFileSync(join('/proc', pid, name), 'utf8'),
        );
        return words.includes('workers/main.') && env.includes(workFolder);
      } catch {
        return false;
      }
    })
    .map(Number);
}

async function expectNothingLeft(): Promise<void> {
  const look = () => {
    const folders = readdirSync(join(workFolder, '.lab')).filter((name) => name.startsWith('.workers-'));
    const left = [...processesLeft(), ...workers(), ...folders];
    return Promise.resolve(
      left.length === 0
        ? { done: true as const, value: true }
        : { done: false as const, state: left.join('\n') },
    );
  };
  await waitFor('all workers and machines to end', look, { timeoutMs: 120_000, clock: hostClock });
}

describe('runs side by side', () => {
  before(undisturbedRuns);
  afterEach(expectNothingLeft);

  it('have the same digests as one after the other, in the same order', async () => {
    const { status, stdout, stderr } = await lab(...sideBySide);
    expect(status, stderr).to.equal(0);
    expect(stderr)
      .to.include('2 runs, 2 at a time')
      .and.not.match(/provision\b/);
    const records = recordsIn(stdout);
    expect(records.map(({ blow }) => blow?.run)).to.deep.equal([1, 2]);
    expect(new Set(records.map(digestOf)).size).to.equal(2);
    for (const record of records) await expectUnchanged(record);
  });

  it('lose only the run of a worker that is killed [long]', async () => {
    const kill = () => process.kill(workers()[0] ?? NaN, 'SIGKILL');
    const { status, stdout, stderr } = await labWhen(secondMeasures, kill, ...sideBySide);
    expect(status, stderr).to.equal(2);
    const records = recordsIn(stdout);
    expect(records.map(({ broken }) => broken)).to.have.members([
      null,
      'the worker of this run was killed by SIGKILL',
    ]);
    expect(records.map(({ verdict }) => verdict)).to.have.members(['pass', 'unknown']);
    for (const record of records) if (record.verdict === 'pass') await expectUnchanged(record);
  });

  for (const [signal, expected] of [
    ['SIGINT', 130],
    ['SIGKILL', undefined],
  ] as const)
    it(`end with their command after ${signal}, and let no unfinished run pass [long]`, async () => {
      const stop = ({ kill }: { kill: (signal: NodeJS.Signals) => void }) => {
        kill(signal);
      };
      const { status, stderr } = await labWhen(secondMeasures, stop, ...sideBySide, '--out', signal);
      expect(status, stderr).to.equal(expected);
      await expectNothingLeft();
      const { stdout } = await lab('list', 'runs', '--json', '--out', signal);
      const unfinished = (JSON.parse(stdout) as RunRecord[]).filter(({ verdict }) => verdict !== 'pass');
      for (const { broken } of unfinished) expect(broken).to.equal('it was interrupted');
      if (signal === 'SIGINT') expect(unfinished).not.to.deep.equal([]);
    });

  it('are unknown if the disk of the host fills up [long]', async () => {
    // Only the command sees this file system. It has a copy of the frozen cluster, and shrinks to what is
    // used when `fill` is written. That takes no time, whereas filling gigabytes can take longer than the
    // runs.
    const small = join(workFolder, 'small');
    mkdirSync(small);
    const shrink =
      'mount --options-source=disable -o "remount,size=$(df -B1 --output=used . | tail -n 1 | tr -d " ")" "$PWD"';
    const script = `set -e; mount -t tmpfs -o size=4G small small; cp -a .lab small/; cd small; mkfifo ../fill
      { timeout 1200 cat ../fill || exit; for _ in $(seq 100); do ! ${shrink} || break; done; cat /dev/zero >more; } >/dev/null 2>&1 &
      exec "$@" --out ../full`;
    const command = [process.execPath, join(import.meta.dirname, '..', '..', 'bin', 'lab.js'), ...sideBySide];
    const running = execa('unshare', ['--map-root-user', '--mount', 'sh', '-c', script, 'sh', ...command], {
      cwd: workFolder,
      env: { LAB_PROVIDER: 'qemu' },
      reject: false,
      timeout: 20 * 60_000,
    });
    let isFull = false;
    for await (const line of running.iterable({ from: 'stderr' })) {
      // The line comes again if that step fails. A second write would find no reader, and block.
      if (isFull || !secondMeasures.test(line)) continue;
      isFull = true;
      writeFileSync(join(workFolder, 'fill'), '\n');
    }
    const { exitCode, stdout, stderr } = await running;
    expect(exitCode, stderr).to.equal(2);
    const records = recordsIn(stdout);
    expect(
      records.map(({ verdict }) => verdict),
      stderr,
    ).to.not.include('fail');
    expect(records.map(({ broken }) => broken).join()).to.include('No space left on device');
  });
});
