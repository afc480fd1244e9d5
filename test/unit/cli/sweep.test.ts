import { expect } from 'chai';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { exampleSweep } from '../../fixtures/sweep.ts';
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
