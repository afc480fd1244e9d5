import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { writeUnfinishedJson } from '../../../lab/run/cluster/lab-folder.ts';
import { inFolder, runLab } from './run-lab.ts';

async function saveLogs(folder: string): Promise<void> {
  for (const node of ['nfs01', 'nfs02']) {
    const logs = join(folder, '.lab', 'one.failed', 'nodes', node);
    await mkdir(logs, { recursive: true });
    await writeFile(join(logs, 'console.log'), `${node} boots\n`);
    await writeFile(join(logs, 'ha-log'), 'first line\nheartbeat not started\n');
  }
}

describe('a lab of whose failed start only the logs are left', () => {
  it('shows them with lab logs', () =>
    inFolder(async (folder) => {
      await saveLogs(folder);
      const { code, stdout, stderr } = await runLab(folder, ['logs', 'nfs02', '-n', '1']);
      expect(code, stderr).to.equal(0);
      expect(stdout).to.equal(
        '==> nfs02: console <==\nnfs02 boots\n==> nfs02: ha-log <==\nheartbeat not started\n',
      );
      expect(stderr).to.include('these logs were saved when the start of one failed');
      expect((await runLab(folder, ['logs', '--console'])).stdout).not.to.include('ha-log');
      expect((await runLab(folder, ['logs', 'nfs03'])).code).to.equal(64);
      expect((await runLab(folder, ['logs', '--name', 'two'])).code).to.equal(64);
    }));

  it('tells lab ssh how to keep the machines', () =>
    inFolder(async (folder) => {
      await saveLogs(folder);
      const { code, stderr } = await runLab(folder, ['ssh', 'nfs01', '--', 'true']);
      expect(code).to.equal(64);
      expect(stderr).to.include("'lab up' leaves the machines running if the start fails");
    }));
});

describe('an unfinished lab', () => {
  it('is found by lab ssh, which knows its nodes', () =>
    inFolder(async (folder) => {
      const directory = join(folder, '.lab', 'one');
      await mkdir(directory, { recursive: true });
      await writeFile(join(directory, 'machines.json'), '{}');
      const stack = { stack: 'heartbeat-sarge', edition: 'current', provider: 'qemu', settings: {} } as const;
      await writeUnfinishedJson(directory, {
        schema: 2,
        builtFrom: 'a',
        name: 'one',
        ...stack,
        createdAt: '',
        snapshot: null,
      });
      expect((await runLab(folder, ['ssh', 'nfs03'])).stderr).to.include("one has no node 'nfs03'");
      expect((await runLab(folder, ['ssh', 'nfs01'])).stderr).to.include("cluster 'one' is not running");
    }));
});
