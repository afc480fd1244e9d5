import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { waitFor } from '../../../lab/util/time/wait.ts';

const owner = `
  import { sweptFolder } from '${new URL('../../swept-folder.ts', import.meta.url).href}';
  console.log(sweptFolder(process.argv[1]).folder);
  process.stdin.resume();`;

describe('the folder of a suite', () => {
  it('ends with its machines after kill -9, but spares a process that has got the id of one', async () => {
    const signal = AbortSignal.timeout(60_000);
    const suite = spawn(process.execPath, ['--input-type=module', '-e', owner, join(tmpdir(), 'swept-')]);
    const folder = String((await once(suite.stdout, 'data', { signal }))[0]).trim();
    const idle = (word: string) => spawn('sh', ['-c', 'read -r line', word]);
    const [machine, stranger] = [idle(`${folder}/monitor`), idle('other')];
    writeFileSync(join(folder, 'nfs01.pid'), `${machine.pid}\n`);
    writeFileSync(join(folder, 'nfs02.pid'), `${stranger.pid}\n`);
    const ends = Promise.all([machine, stranger].map((each) => once(each, 'exit', { signal })));

    suite.kill('SIGKILL');
    await waitFor('the sweep', () => ({ done: !existsSync(folder), value: true, state: '' }), {
      timeoutMs: 60_000,
    });
    stranger.stdin.end('\n');
    expect(await ends).to.deep.equal([
      [null, 'SIGKILL'],
      [0, null],
    ]);
  });
});
