import { existsSync, readFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { exampleRecord } from '../../../fixtures/record.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { tuneModel } from '../../campaigns/tune/model.ts';
import { inFolder, runLab } from '../run-lab.ts';

const name = 'tune-20270105T085515Z-shop';

async function keep(folder: string, file: string, content: unknown): Promise<void> {
  await mkdir(join(folder, 'lab-results', file, '..'), { recursive: true });
  await writeFile(join(folder, 'lab-results', file), JSON.stringify(content));
}

describe('lab report with a tuning', function () {
  const tools = storedTools(this, 'tune');

  it('shows it again, with its exit code and its page', () =>
    inFolder(async (folder) => {
      const { trials: _trials, ...tuning } = await tuneModel(tools, { goal: { maxStallSeconds: 10 } });
      await keep(folder, `${name}/tuning.json`, tuning);
      for (const asked of [name, `lab-results/${name}`, `lab-results/${name}/tuning.json`]) {
        const { code, stdout } = await runLab(folder, ['report', asked]);
        expect([code, stdout.split('  ')[0]]).to.deep.equal([1, 'NOT REACHED']);
      }
      expect(existsSync(join(folder, 'lab-results', name, 'report.html'))).to.equal(true);
    }));

  it('opens one of schema 1, and shows its commands as untried', () =>
    inFolder(async (folder) => {
      const {
        trials: _trials,
        rehearsal: _rehearsal,
        startCostSeconds: _cost,
        withFencing: _fencing,
        ...tuning
      } = await tuneModel(tools, {});
      const instructions = {
        diff: '+token',
        needs: [{ on: 'every server', command: 'mkdir /srv/state', restarts: null, why: 'NFS needs it.' }],
        commands: [{ on: 'one server', command: 'crm resource restart nfsd', restarts: 'nfsd' }],
        set: [],
        unpatched: [],
      };
      await keep(folder, `${name}/tuning.json`, { ...tuning, schema: 1, instructions });
      expect((await runLab(folder, ['report', name])).stdout)
        .to.include('No step of this plan has been tried')
        .and.not.include('apply.sh');
      const page = readFileSync(join(folder, 'lab-results', name, 'report.html'), 'utf8');
      for (const text of [
        'mkdir /srv/state',
        'NFS needs it.',
        'crm resource restart nfsd',
        'This restarts nfsd',
      ])
        expect(page).to.include(text);
    }));

  it('says that one has not ended, and leaves it out of all runs', () =>
    inFolder(async (folder) => {
      await keep(folder, `${name}/runs.json`, {});
      await keep(folder, 'a/record.json', exampleRecord({ id: 'a' }));
      const { code, stderr } = await runLab(folder, ['report', name]);
      expect([code, stderr.includes('has no valid tuning.json')]).to.deep.equal([64, true]);
      expect((await runLab(folder, ['report', 'lab-results/a', `lab-results/${name}`])).code).to.equal(0);
    }));
});

describe('lab tune', () => {
  it('refuses a percentage that is none', () =>
    inFolder(async (folder) => {
      for (const goal of ['%', '0%', '150%', 'half%']) {
        const { code, stderr } = await runLab(folder, ['tune', 'pacemaker-nfs', '--max-stall', goal]);
        expect([code, stderr.includes('at most 100%')], goal).to.deep.equal([64, true]);
      }
    }));
});
