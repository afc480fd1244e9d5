import { expect } from 'chai';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { exampleSweep } from '../../fixtures/sweep.ts';
import { withPrograms } from '../providers/vagrant/fake-programs.ts';
import { deadLinksIn } from './dead-links.ts';
import { inFolder, runLab } from './run-lab.ts';

const sarge = ['sweep', 'hard-halt', '--stack', 'heartbeat-sarge'];

describe('lab sweep', () => {
  it('says what it would cost and starts nothing, when that is asked', () =>
    inFolder(async (folder) => {
      const asked = [...sarge, '--set', 'deadtime=5,7,10', '--repeat', '2', '--dry-run'];
      const { code, stdout } = await runLab(folder, asked);
      // Three times 200 s to provision a lab, six times 210 s for a run of hard-halt.
      expect(stdout).to.contain('3 combinations, 6 runs: about 31 min');
      expect(code).to.equal(0);
      const data = JSON.parse((await runLab(folder, [...asked, '--json'])).stdout) as {
        combinations: unknown;
      };
      expect(data.combinations).to.deep.equal([{ deadtime: 5 }, { deadtime: 7 }, { deadtime: 10 }]);
    }));

  it('refuses settings that its provider cannot serve before anything is started', () =>
    inFolder(async (folder) => {
      await writeFile(
        join(folder, 'mine.ts'),
        `import { heartbeatSarge } from 'failover-lab';
         const needs = ({ deadtime }) => (deadtime === 7 ? [{ capability: 'fabric', setting: 'deadtime=7' }] : []);
         export const stack = { ...heartbeatSarge, name: 'mine', needs };`,
      );
      const asked = ['--provider', 'libvirt', 'sweep', 'hard-halt', '--stack', './mine.ts'];
      const { code, stderr } = await runLab(folder, [...asked, '--set', 'deadtime=5,7', '--dry-run']);
      expect(stderr).to.contain('libvirt does not support frame capture');
      expect(code).to.equal(69);
    }));
});

describe('lab sweep --reports', function () {
  this.timeout(60_000);
  const asked = ['--provider', 'libvirt', ...sarge, '--set', 'deadtime=5,7', '--reports', 'ci'];
  const junitIn = (folder: string) => readFile(join(folder, 'ci', 'junit.xml'), 'utf8');

  it('writes all formats, with links to the pages of the runs', () =>
    withPrograms(
      async ({ folder, script }) => {
        // The host seems ready, but no machine starts.
        await script('virsh', 'case "$*" in *version) echo "libvirt 9.0.0" ;; esac');
        await script(
          'vagrant',
          'case "$1" in --version) echo "Vagrant 2.3.4" ;; plugin) echo "vagrant-libvirt (0.11.2)" ;; *) exit 1 ;; esac',
        );
        await writeFile(join(folder, 'lab.yaml'), 'boxes:\n  debian-12: {name: example/box}\n');
        const { code, stdout, stderr } = await runLab(folder, asked, { PATH: process.env['PATH'] });
        expect(code, stderr).to.equal(2);
        expect(await readdir(join(folder, 'ci'))).to.have.members([
          'runs.html',
          'junit.xml',
          'runs.md',
          'runs.csv',
        ]);
        for (const file of ['runs.html', 'runs.md', 'junit.xml'])
          expect(await readFile(join(folder, 'ci', file), 'utf8'), file).to.include('with deadtime=7');
        expect(stdout).to.include('All runs: lab-results/sweep-');
        expect(await readFile(join(folder, 'ci', 'runs.html'), 'utf8')).to.include('../lab-results/sweep-');
        expect(deadLinksIn(folder)).to.deep.equal([]);
      },
      { alone: true },
    ));

  it('reports an error to CI if the host can start no run', () =>
    inFolder(async (folder) => {
      expect((await runLab(folder, asked)).code).to.equal(69);
      expect(await junitIn(folder)).to.include('<error');
    }));
});

describe('lab report --sweep', () => {
  it('draws the latest sweep again, from the records in its folder', () =>
    inFolder(async (folder) => {
      const at = join(folder, 'lab-results', 'sweep-20260101T000000Z-heartbeat-sarge-hard-halt');
      for (const record of exampleSweep()) {
        await mkdir(join(at, record.id), { recursive: true });
        await writeFile(join(at, record.id, 'record.json'), JSON.stringify(record));
      }
      const { stdout, code } = await runLab(folder, ['report', '--sweep']);
      expect(stdout).to.contain('8 runs');
      expect(stdout).to.contain('lab-results/sweep-20260101T000000Z-heartbeat-sarge-hard-halt/sweep.html');
      expect(await readFile(join(at, 'sweep.html'), 'utf8')).to.match(/^<!doctype html>/);
      expect(JSON.parse(await readFile(join(at, 'sweep.json'), 'utf8'))).to.have.property('cells');
      expect([0, 1, 2]).to.include(code);
      const byName = await runLab(folder, ['report', '--sweep', '--json', at]);
      expect(JSON.parse(byName.stdout)).to.have.property('axes');
    }));

  it('refuses --night instead of ignoring it', () =>
    inFolder(async (folder) => {
      const { stderr } = await runLab(folder, ['report', '--sweep', '--night']);
      expect(stderr).to.contain('--sweep cannot be combined with --night');
    }));

  it('suggests the name of a similar sweep', () =>
    inFolder(async (folder) => {
      await mkdir(join(folder, 'lab-results', 'sweep-a'), { recursive: true });
      expect((await runLab(folder, ['report', '--sweep', 'sweep-b'])).stderr).to.contain(
        'did you mean sweep-a',
      );
    }));
});
