import { expect } from 'chai';
import { execa } from 'execa';
import { mkdir, readFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse } from 'yaml';
import { stacks } from '../../../lab/cli/registry/stacks.ts';
import { hostClassOf } from '../../../lab/results/host-class.ts';
import { Night } from '../../../lab/results/nights/night.ts';
import { saveNight } from '../../../lab/store/night-files.ts';
import { openStore } from '../../../lab/store/open-store.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import { holdLock } from '../../../lab/util/files/file-lock.ts';
import { heartbeatSarge } from '../../../provisioners/heartbeat-sarge.ts';
import { exampleCell, exampleNight } from '../../fixtures/night-plans.ts';
import { smallRecord } from '../../fixtures/runs.ts';
import { expectGolden } from '../../golden.ts';
import { deadLinksIn } from './dead-links.ts';
import { refusals } from './refusals.ts';
import { inFolder, runLab } from './run-lab.ts';

const bin = join(import.meta.dirname, '../../../bin/lab.js');
const qemu = ['nightly', '--provider', 'qemu'];
const small = ['--stacks', 'heartbeat-sarge', '--scenarios', 'hard-halt,link-flap'];

interface Listed {
  cells: Night['cells'];
  runs: { cell: string; repeat: number; seconds: number; from: string }[];
  leftOut: { cell: string; repeats: number }[];
  without: { cell: string; why: string }[];
  seed: number;
  labsAtOnce: number;
}

async function listed(folder: string, words: readonly string[]): Promise<Listed> {
  const { stdout, stderr } = await runLab(folder, [...qemu, '--list', '--format', 'json', ...words]);
  expect(stderr).to.equal('');
  return JSON.parse(stdout) as Listed;
}

describe('lab nightly --list', () => {
  it('prints the plan and starts nothing', () =>
    inFolder(async (folder) => {
      const { code, stdout } = await runLab(folder, [...qemu, '--list', ...small]);
      expect(stdout).to.match(/^2 runs: about 8 min on qemu/);
      expect(stdout).to.match(/1 +heartbeat-sarge\/hard-halt +1 of 1 +\+0 s +4 min +typical times/);
      expect(code).to.equal(0);
      expect(await readdir(folder)).to.deep.equal([]);
    }));

  it('has every stack and scenario where there is no file, and says what makes no sense', () =>
    inFolder(async (folder) => {
      const { runs, without, labsAtOnce } = await listed(folder, []);
      expect(runs.length).to.be.greaterThan(30);
      expect(without.map(({ cell }) => cell)).to.include('heartbeat-sarge/kill-corosync');
      expect(labsAtOnce).to.be.greaterThan(0);
    }));

  it('says why nothing is left if --scenarios names none that the file lists for the stack', () =>
    inFolder(async (folder) => {
      await writeFile(
        join(folder, 'nightly.yaml'),
        'stacks: [{stack: heartbeat-sarge, scenarios: [reboot]}]\n',
      );
      const { code, stderr } = await runLab(folder, [...qemu, '--list', '--scenarios', 'hard-halt']);
      expect(code).to.equal(64);
      expect(stderr).to.include('hint: --scenarios only chooses among the scenarios');
    }));

  it('gives a cell its known failure only with default settings, and shows what is excluded', () =>
    inFolder(async (folder) => {
      const variant = '{stack: heartbeat-sarge, label: slow, settings: {deadtime: 30}}';
      const text = `stacks: [heartbeat-sarge, ${variant}]\nscenarios: [split-brain, reboot]\nexclude: ['*/reboot']\n`;
      await writeFile(join(folder, 'nightly.yaml'), text);
      const { cells } = await listed(folder, []);
      expect(cells.map(({ key, builtInFailure }) => [key, builtInFailure !== undefined])).to.deep.equal([
        ['heartbeat-sarge/split-brain', true],
        ['heartbeat-sarge+slow/split-brain', false],
      ]);
      const { stdout } = await runLab(folder, [...qemu, '--list']);
      expect(stdout).to.contain('skipped: heartbeat-sarge/reboot: excluded at nightly.yaml, line 3');
    }));

  it('goes by nightly.yaml; flags win', () =>
    inFolder(async (folder) => {
      await writeFile(
        join(folder, 'nightly.yaml'),
        'stacks:\n  - heartbeat-sarge\n  - {stack: heartbeat-sarge, label: slow, settings: {deadtime: 30}}\nscenarios: [hard-halt]\nrepeats: 2\nseed: 5\nbudget: 10m\n',
      );
      const plan = await listed(folder, []);
      expect(plan.runs.map(({ cell, repeat }) => `${cell} ${repeat}`)).to.deep.equal([
        'heartbeat-sarge/hard-halt 1',
      ]);
      expect(plan.leftOut.map(({ cell, repeats }) => `${cell} ${repeats}`).sort()).to.deep.equal([
        'heartbeat-sarge+slow/hard-halt 2',
        'heartbeat-sarge/hard-halt 1',
      ]);
      expect(plan.seed).to.equal(5);
      const more = await listed(folder, ['--budget', '4h', '--seed', '6', '--repeat', '1']);
      expect([more.runs.length, more.leftOut.length, more.seed]).to.deep.equal([2, 0, 6]);
    }));

  it('takes a setting as its own program spells it, for the stacks that have it', () =>
    inFolder(async (folder) => {
      const asked = ['--stacks', 'heartbeat-sarge,pacemaker-nfs', '--scenarios', 'hard-halt', '--set'];
      const { cells } = await listed(folder, [...asked, 'auto_failback=off']);
      expect(cells.map(({ settings }) => settings)).to.deep.equal([{ autoFailback: false }, {}]);
      const { stderr } = await runLab(folder, [...qemu, '--list', ...asked, 'auto_fallback=off']);
      expect(stderr).to.include("none of this night's stacks has the setting 'auto_fallback'");
    }));

  it('expects what earlier runs here took, and begins with what failed', () =>
    inFolder(async (folder) => {
      const before = smallRecord({
        id: 'r1',
        scenario: 'link-flap',
        verdict: 'fail',
        durationMs: 70_000,
        settings: {},
      });
      const first = await listed(folder, [...small, '--time', 'real']);
      expect(first.runs.map(({ cell }) => cell)).to.deep.equal([
        'heartbeat-sarge/hard-halt',
        'heartbeat-sarge/link-flap',
      ]);
      const { cpus } = await import('node:os');
      const host = { cpu: cpus()[0]?.model ?? 'unknown', cores: String(cpus().length) };
      const settings = resolveSettings(heartbeatSarge, {});
      await openStore(join(folder, 'lab-results')).keep({ ...before, host, settings });
      const { runs } = await listed(folder, [...small, '--time', 'real']);
      expect(runs.map(({ cell, seconds }) => [cell, seconds])).to.deep.equal([
        ['heartbeat-sarge/link-flap', 100],
        ['heartbeat-sarge/hard-halt', 210],
      ]);
      expect(runs[0]?.from).to.contain('1 earlier run,');

      // Once it is accepted, the failure is known, and the cell no longer goes first.
      const accepted = { runs: ['r1'], anchor: ['r1'], last: { night: 'night-1', by: 'unchanged' } };
      const cells = { 'heartbeat-sarge/link-flap': { [hostClassOf({ ...before, host })]: accepted } };
      await writeFile(join(folder, 'lab-results', 'baseline.json'), JSON.stringify({ schema: 1, cells }));
      const later = await listed(folder, [...small, '--time', 'real']);
      expect(later.runs[0]?.cell).to.equal('heartbeat-sarge/hard-halt');
    }));

  it('has in all shards together what the whole has', () =>
    inFolder(async (folder) => {
      const keys = async (words: readonly string[]): Promise<string[]> =>
        (await listed(folder, words)).runs.map(({ cell }) => cell);
      const parts = await Promise.all(['1/3', '2/3', '3/3'].map((shard) => keys(['--shard', shard])));
      expect(parts.flat().sort()).to.deep.equal((await keys([])).sort());
      for (const part of parts) expect(part.length).to.be.greaterThan(5);
    }));

  it('gives GitHub Actions a matrix, each job of which is a command that is understood', () =>
    inFolder(async (folder) => {
      const asked = [
        ...qemu,
        '--list',
        '--format',
        'github',
        '--shards',
        '3',
        '--budget',
        '2h',
        '--set',
        'deadtime=12',
        '--client',
        'true',
      ];
      const { stdout, code } = await runLab(folder, asked);
      expect(code).to.equal(0);
      expect(stdout.trim()).not.to.contain('\n');
      const { include } = JSON.parse(stdout) as { include: { args: string; shard: string }[] };
      expect(include.map(({ shard }) => shard)).to.deep.equal(['1of3', '2of3', '3of3']);
      const seeds = new Set(include.map(({ args }) => /--seed (\d+)/.exec(args)?.[1]));
      expect(seeds.size).to.equal(1);
      expect(include[0]?.args).to.contain('--client true');
      const part = await runLab(folder, [
        'nightly',
        '--list',
        '--json',
        ...(include[0]?.args ?? '').split(' '),
      ]);
      expect(JSON.parse(part.stdout)).to.deep.include({ shard: { index: 1, of: 3 }, budgetSeconds: 7200 });
    }));

  describe('keeps the seed from night to night, unless the time is known to be real', function () {
    this.timeout(60_000);

    /** Plans a night on a host without QEMU, which cannot tell which kind of time it will have. */
    const seedOf = (...words: string[]) =>
      inFolder(async (folder) => {
        const { stdout } = await execa(process.execPath, [bin, ...qemu, '--list', ...small, ...words], {
          cwd: folder,
          env: { PATH: folder, XDG_CACHE_HOME: join(folder, 'cache') },
        });
        return /(?:--seed |"seed": ?)(\d+)/.exec(stdout)?.[1];
      });

    it('on a host that has not run a machine yet', async () => {
      expect(await seedOf('--json')).to.equal('1');
      expect(await seedOf('--json', '--time', 'real')).to.match(/^\d{2,}$/);
    });

    it('in the jobs for other hosts', async () => {
      expect(await seedOf('--format', 'github')).to.equal('1');
      expect(await seedOf('--format', 'gitlab')).to.equal('1');
      expect(await seedOf('--format', 'gitlab', '--time', 'real')).to.match(/^\d{2,}$/);
    });
  });

  it('gives GitLab a child pipeline with a job for each lab', () =>
    inFolder(async (folder) => {
      const { stdout } = await runLab(folder, [
        ...qemu,
        '--list',
        '--format',
        'gitlab',
        '--out',
        'elsewhere',
      ]);
      const pipeline = parse(stdout) as Record<string, unknown>;
      const jobs = Object.keys(pipeline).filter((name) => name.startsWith('nightly '));
      expect(jobs).to.have.length(stacks.length);
      expect(pipeline[jobs[0] ?? '']).to.have.nested.property('artifacts.paths[0]', 'elsewhere/');
    }));

  it('puts no value into a job list that may hold a password', () =>
    inFolder(async (folder) => {
      const list = (...words: string[]) =>
        runLab(folder, [...qemu, '--list', '--format=github', '--stacks=heartbeat-sarge', ...words]);
      for (const words of [
        ['--client', './write.sh sesame'],
        ['--client', './write.sh', '--set', 'Client.Verify=./check.sh sesame'],
      ]) {
        const { code, stdout, stderr } = await list(...words);
        expect([code, stdout, stderr.includes('sesame')]).to.deep.equal([64, '', false]);
      }
      expect((await list('--client', 'touch file')).stdout).to.include("--client 'touch file'");
    }));

  it('refuses mistakes before anything starts, as in the golden file', () =>
    inFolder(async (folder) => {
      await writeFile(join(folder, 'mine.yaml'), 'scenarios: [hard-halt]\nstack: heartbeat-sarge\n');
      const mistakes = [
        '--shard 4/3',
        '--budget soon',
        '--stacks heartbeat-sarg',
        '--stacks a,,b',
        '--scenarios hard-hal',
        '--notify ftp://x',
        '--config gone.yaml',
        '--config mine.yaml',
        '--shards 3',
        '--format github --shards 0',
        '--format github --shard 1/2',
        '--resume --repeat 3',
        '--resume',
        '--resume night-1',
        '--failed',
        '--failed --seed 3',
        '--failed --resume',
        '--failed --format github',
        '--stacks heartbeat-sarge --scenarios kill-corosync',
      ];
      const commands = mistakes.map((words) => `--provider qemu nightly --list ${words}`);
      expectGolden('errors/nightly.txt', await refusals(folder, commands));
    }));
});

describe('lab nightly', () => {
  /** There is no Vagrant here, so no lab comes up: everything but the labs is real. */
  const nowhere = ['--provider', 'libvirt', 'nightly', ...small, '--seed', '7'];

  it('keeps a record of each try that did not come about, tries once more, and ends unknown', () =>
    inFolder(async (folder) => {
      const { code, stdout, stderr } = await runLab(folder, nowhere);
      expect(code).to.equal(2);
      expect(stderr).to.contain(
        'heartbeat-sarge/hard-halt: started, takes about 4 min; 0 of 2 runs done, about ',
      );
      expect(stderr).to.contain(
        'heartbeat-sarge/hard-halt, second attempt: infrastructure failure: provider libvirt does not work here',
      );
      expect(stderr).to.contain('heartbeat-sarge/link-flap: skipped: its cluster did not start');
      expect(stdout).to.match(/^INCOMPLETE {2}night-\d{8}T\d{6}Z\n/);
      const results = join(folder, 'lab-results');
      const [id = ''] = await readdir(join(results, 'nights'));
      const night = Night.parse(
        JSON.parse(await readFile(join(results, 'nights', id, 'night.json'), 'utf8')),
      );
      expect(night.endedAt).not.to.equal(null);
      expect(night.seed).to.equal(7);
      expect(night.attempts.map(({ attempt, outcome }) => [attempt, outcome])).to.deep.equal([
        [1, 'infrastructure'],
        [2, 'infrastructure'],
      ]);
      const runs = await openStore(results).summaries();
      expect(runs.map((run) => [run.id, run.night])).to.deep.equal(
        night.attempts.map(({ run }) => [run, id]),
      );
      expect(await readdir(join(results, night.attempts[0]?.run ?? ''))).to.include('report.html');
    }));

  it('writes its reports to the folder of --reports too, with links that work from there', () =>
    inFolder(async (folder) => {
      const { code, stderr } = await runLab(folder, [...nowhere, '--reports', 'ci/night']);
      expect([code, stderr.includes('could not be')]).to.deep.equal([2, false]);
      const files = await readdir(join(folder, 'ci/night'));
      expect(files).to.have.members(['night.html', 'junit.xml', 'night.md', 'night.csv', 'report.json']);
      expect(await readFile(join(folder, 'ci/night/junit.xml'), 'utf8')).to.include('type="infrastructure"');
      expect(await readFile(join(folder, 'ci/night/night.html'), 'utf8')).to.include('"../../lab-results/');
      expect(deadLinksIn(folder)).to.deep.equal([]);
    }));

  it('is silent on stderr when that is asked', () =>
    inFolder(async (folder) => {
      expect((await runLab(folder, [...nowhere, '--quiet', '--scenarios', 'link-flap'])).stderr).to.equal('');
    }));

  it('gives two nights that begin in one second names of their own', () =>
    inFolder(async (folder) => {
      const words = [...nowhere, '--quiet', '--scenarios', 'link-flap'];
      await runLab(folder, words);
      await runLab(folder, words);
      expect(await readdir(join(folder, 'lab-results', 'nights'))).to.have.length(2);
    }));

  it('does not begin while another one runs in this folder', () =>
    inFolder(async (folder) => {
      await mkdir(join(folder, '.lab'));
      const lock = await holdLock(join(folder, '.lab', 'nightly.lock'), 'running a night');
      const { code, stderr } = await runLab(folder, nowhere);
      await lock.release();
      expect(stderr).to.contain(`process ${process.pid}`);
      expect(code).to.equal(69);
    }));

  it('of a shard without cells runs nothing and passes', () =>
    inFolder(async (folder) => {
      const { code } = await runLab(folder, [...nowhere, '--shard', '3/3', '--quiet']);
      expect(code).to.equal(0);
      expect((await readdir(join(folder, 'lab-results', 'nights')))[0]).to.match(/^night-.*Z-3of3$/);
    }));
});

describe('lab nightly --resume', () => {
  const cells = [exampleCell('heartbeat-sarge', 'hard-halt'), exampleCell('heartbeat-sarge', 'link-flap')];

  it('lists and runs what the newest unfinished night has not measured', () =>
    inFolder(async (folder) => {
      const results = join(folder, 'lab-results');
      const attempt = {
        cell: 'heartbeat-sarge/hard-halt',
        repeat: 1,
        attempt: 1,
        run: 'r1',
        outcome: 'measured' as const,
      };
      const night = exampleNight(cells, { provider: 'libvirt', hostClass: 'x', attempts: [] });
      await saveNight(results, { ...night, id: 'night-1', endedAt: '2026-11-22T02:00:00.000Z' });
      await saveNight(results, { ...night, id: 'night-2' });
      await openStore(results).keep(smallRecord({ id: 'r1', verdict: 'pass', broken: null }), {
        night: 'night-2',
      });
      const plan = await runLab(folder, ['nightly', '--resume', '--list', '--json']);
      expect(plan.stderr).to.equal('');
      expect((JSON.parse(plan.stdout) as Listed).runs.map(({ cell }) => cell)).to.have.length(2);
      await saveNight(results, {
        ...night,
        id: 'night-2',
        attempts: [attempt],
        hostClass: await classOf(folder),
      });
      const rest = await runLab(folder, ['nightly', '--resume', '--list', '--json']);
      expect(rest.stderr).to.equal('');
      expect((JSON.parse(rest.stdout) as Listed).runs.map(({ cell }) => cell)).to.deep.equal([
        'heartbeat-sarge/link-flap',
      ]);
      const { code, stdout, stderr } = await runLab(folder, ['nightly', '--resume', '--quiet', '--json']);
      expect(stderr).to.equal('');
      expect(code).to.equal(2);
      expect(JSON.parse(stdout)).to.have.nested.property('night.id', 'night-2');
      const file = join(results, 'nights', 'night-2', 'night.json');
      const after = Night.parse(JSON.parse(await readFile(file, 'utf8')));
      expect(after.attempts.slice(0, 1)).to.deep.equal([attempt]);
      expect(after.attempts).to.have.length(3);
      expect(after.startedAt).to.equal(night.startedAt);
    }));

  it('does not run again what was kept and not noted', () =>
    inFolder(async (folder) => {
      const results = join(folder, 'lab-results');
      const settings = resolveSettings(heartbeatSarge, {});
      const blow = { seed: 7, run: 1, of: 1, heartbeatIntervalMs: 2000, waitMs: 5 };
      await saveNight(results, exampleNight(cells, { provider: 'libvirt' }));
      await openStore(results).keep(smallRecord({ id: 'r1', settings, blow }), {
        night: exampleNight([]).id,
      });
      const { stdout } = await runLab(folder, ['nightly', '--resume', '--list', '--json']);
      expect((JSON.parse(stdout) as Listed).runs.map(({ cell }) => cell)).to.deep.equal([
        'heartbeat-sarge/link-flap',
      ]);
    }));

  it('refuses a night of another kind of host', () =>
    inFolder(async (folder) => {
      const attempts = [
        { cell: 'heartbeat-sarge/hard-halt', repeat: 1, attempt: 1, run: 'r1', outcome: 'measured' as const },
      ];
      await saveNight(
        join(folder, 'lab-results'),
        exampleNight(cells, { provider: 'libvirt', hostClass: 'kvm / Another / 64 cores', attempts }),
      );
      const { code, stderr } = await runLab(folder, ['nightly', '--resume']);
      expect(stderr).to.contain('kvm / Another / 64 cores');
      expect(code).to.equal(69);
    }));

  it('tells a night that cannot be read, and goes on with another', () =>
    inFolder(async (folder) => {
      const results = join(folder, 'lab-results');
      await saveNight(results, exampleNight(cells, { provider: 'libvirt' }));
      await mkdir(join(results, 'nights', 'night-9'), { recursive: true });
      await writeFile(join(results, 'nights', 'night-9', 'night.json'), '{');
      const { code, stderr } = await runLab(folder, ['nightly', '--resume', '--list']);
      expect(stderr).to.contain('note: night-9 is skipped: ');
      expect(code).to.equal(0);
    }));

  async function classOf(folder: string): Promise<string> {
    const { stdout } = await runLab(folder, ['nightly', '--resume', '--list', '--json']);
    return (JSON.parse(stdout) as { hostClass: string }).hostClass;
  }
});

describe('lab nightly --failed', () => {
  it('repeats the cells of the newest night that did not pass, with its seed, and says so if all passed', () =>
    inFolder(async (folder) => {
      const results = join(folder, 'lab-results');
      const cells = ['hard-halt', 'link-flap'].map((name) => exampleCell('heartbeat-sarge', name));
      const attempts = cells.map(({ key }, i) => ({
        cell: key,
        repeat: 1,
        attempt: 1,
        run: `r${i}`,
        outcome: 'measured' as const,
      }));
      const night = exampleNight(cells, { id: 'night-1', provider: 'libvirt', seed: 11, attempts });
      await saveNight(results, night);
      const store = openStore(results);
      await store.keep(smallRecord({ id: 'r0', verdict: 'pass' }), { night: 'night-1' });
      await store.keep(smallRecord({ id: 'r1', verdict: 'fail' }), { night: 'night-1' });
      const { stdout } = await runLab(folder, ['nightly', '--failed', '--list', '--json']);
      const listed = JSON.parse(stdout) as Listed & { seed: number };
      expect(listed.runs.map(({ cell }) => cell)).to.deep.equal(['heartbeat-sarge/link-flap']);
      expect(listed.seed).to.equal(11);
      await saveNight(results, { ...night, cells: cells.slice(0, 1), attempts: attempts.slice(0, 1) });
      const none = await runLab(folder, ['nightly', '--failed']);
      expect(none.stdout).to.equal(
        'nothing to repeat: all runs of night-1 passed; cells that it did not run are not repeated\n',
      );
      expect(none.code).to.equal(0);
    }));
});
