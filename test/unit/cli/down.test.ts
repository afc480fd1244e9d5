import { existsSync, readdirSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { heartbeatSarge } from '../../../provisioners/heartbeat-sarge.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import { inFolder, runLab } from './run-lab.ts';

/** What is left of a lab that did not come up. */
async function failed(folder: string, name: string): Promise<string> {
  const logs = join(folder, '.lab', `${name}.failed`);
  await mkdir(join(logs, 'nodes', 'nfs01'), { recursive: true });
  await writeFile(join(logs, 'nodes', 'nfs01', 'ha-log'), 'Configuration error, heartbeat not started.');
  return logs;
}

describe('lab down, of a lab that did not come up', () => {
  it('removes its logs when it is purged, and says that there is no such lab otherwise', () =>
    inFolder(async (folder) => {
      const logs = await failed(folder, 'one');
      const other = await failed(folder, 'other');
      expect((await runLab(folder, ['down', 'one'])).code).to.equal(64);
      expect(existsSync(logs)).to.equal(true);
      const { code, stdout } = await runLab(folder, ['down', 'one', '--purge']);
      expect([code, stdout]).to.deep.equal([0, 'the cluster was not running\ndeleted: one\n']);
      expect([existsSync(logs), existsSync(other)]).to.deep.equal([false, true]);
      expect((await runLab(folder, ['down', 'one', '--purge'])).code).to.equal(64);
    }));

  it('removes those of every lab of the folder with --all --purge, and nothing that is no lab’s', () =>
    inFolder(async (folder) => {
      const logs = await failed(folder, 'one');
      const foreign = await failed(folder, 'Not a lab');
      expect((await runLab(folder, ['down', '--all', '--purge', '--name', 'x'])).code).to.equal(64);
      expect((await runLab(folder, ['down', '--all'])).code).to.equal(0);
      expect(existsSync(logs)).to.equal(true);
      expect((await runLab(folder, ['down', '--all', '--purge'])).code).to.equal(0);
      expect([existsSync(logs), existsSync(foreign)]).to.deep.equal([false, true]);
    }));
});

describe('lab down --purge, of labs that were built from folders', () => {
  /** Makes stopped labs, given as their name and the folder of their stack. */
  async function makeLabs(folder: string, labs: Record<string, string>): Promise<void> {
    for (const [name, stack] of Object.entries(labs)) {
      const description = {
        schema: 1,
        name,
        stack,
        ownStack: { file: join(folder, stack), plan: 'a' },
        edition: 'current',
        provider: 'qemu',
        settings: resolveSettings(heartbeatSarge, {}),
        createdAt: '2024-05-01T12:00:00.000Z',
        snapshot: null,
      };
      await mkdir(join(folder, '.lab', name), { recursive: true });
      await writeFile(join(folder, '.lab', name, 'lab.json'), JSON.stringify(description));
    }
  }
  const labsIn = (folder: string): string[] =>
    readdirSync(join(folder, '.lab')).filter((name) => existsSync(join(folder, '.lab', name, 'lab.json')));

  it('takes a name for a name, also after that lab is gone', () =>
    inFolder(async (folder) => {
      await makeLabs(folder, { another: 'web', web: 'other-files' });
      expect((await runLab(folder, ['down', 'web', '--purge'])).code).to.equal(0);
      expect(labsIn(folder)).to.deep.equal(['another']);
      expect((await runLab(folder, ['down', 'web', '--purge'])).code).to.equal(64);
      expect(labsIn(folder)).to.deep.equal(['another']);
      expect((await runLab(folder, ['down', './web', '--purge'])).code).to.equal(0);
      expect(labsIn(folder)).to.deep.equal([]);
    }));

  it('refuses a path from which several clusters were built', () =>
    inFolder(async (folder) => {
      await makeLabs(folder, { another: 'web', web: 'web' });
      const { code, stderr } = await runLab(folder, ['down', './web', '--purge']);
      expect(stderr).to.contain("several clusters were built from './web': another, web");
      expect([code, labsIn(folder)]).to.deep.equal([64, ['another', 'web']]);
    }));

  it('takes the stack in lab.yaml for the lab that lab up would start', () =>
    inFolder(async (folder) => {
      await makeLabs(folder, { another: 'web', web: 'web' });
      await mkdir(join(folder, 'web'));
      await writeFile(join(folder, 'lab.yaml'), 'stack: ./web\n');
      expect((await runLab(folder, ['down', '--purge'])).code).to.equal(0);
      expect(labsIn(folder)).to.deep.equal(['another']);
    }));
});
