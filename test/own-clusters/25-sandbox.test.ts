import { join } from 'node:path';
import { expect } from 'chai';
import { inSandbox, toolsOf } from '../../lab/own-cluster/tools/sandbox.ts';
import { twinSystem } from '../../lab/platforms/twin-system.ts';
import { ensureImage } from '../../lab/providers/qemu/image.ts';
import { silent } from '../../lab/util/progress.ts';
import { folderWith } from './files.ts';

describe('the sandbox of the tools', () => {
  const signal = new AbortController().signal;
  async function outputOf(script: string) {
    const image = await ensureImage(twinSystem, silent, signal);
    await toolsOf(image, silent, signal);
    return await inSandbox(join(image.directory, 'tools'), ['sh', '-e'], script, signal);
  }

  it('has no network address', async () => {
    expect(await outputOf('ip -o address')).to.equal('');
  });

  it('does not see files of the host', async () => {
    expect(await outputOf(`test -e ${folderWith({})} || echo hidden`)).to.equal('hidden');
  });

  it('cannot change the image', async () => {
    expect(await outputOf('touch /etc/hosts 2>&1 || :')).to.include('Read-only file system');
  });
});
