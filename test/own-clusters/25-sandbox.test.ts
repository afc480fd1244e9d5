import { expect } from 'chai';
import { inSandbox } from '../../lab/own-cluster/tools/sandbox.ts';
import { ensureTools } from '../../lab/own-cluster/tools/build.ts';
import { silent } from '../../lab/util/progress.ts';
import { folderWith } from './files.ts';

describe('the sandbox of the tools', () => {
  const signal = new AbortController().signal;
  async function outputOf(script: string) {
    return await inSandbox(await ensureTools(silent, signal), ['sh', '-e'], script, signal);
  }

  it('has no network card but a loopback', async () => {
    expect(await outputOf('python3 -c "import socket; print(socket.if_nameindex())"')).to.equal(
      "[(1, 'lo')]",
    );
  });

  it('does not see files of the host', async () => {
    expect(await outputOf(`test -e ${folderWith({})} || echo hidden`)).to.equal('hidden');
  });

  it('cannot change the tools', async () => {
    expect(await outputOf('touch /etc/hosts 2>&1 || :')).to.include('Read-only file system');
  });
});
