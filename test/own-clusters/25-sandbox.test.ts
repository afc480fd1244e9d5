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

  it('lets keepalived test a file without running its scripts', async () => {
    const touch = '"/bin/touch /tmp/ran"';
    const conf = `global_defs {\ndynamic_interfaces\nstartup_script ${touch}\n}\nvrrp_script up {\nscript ${touch}\n}
      vrrp_instance a {\ninterface eth0\nvirtual_router_id 1\ntrack_script {\nup\n}\nnotify ${touch}\n}`;
    const test = `echo '${conf}' >/tmp/a.conf; keepalived --config-test --use-file /tmp/a.conf 2>&1 || ls /tmp`;
    expect(await outputOf(test))
      .to.include('No VIP specified')
      .and.include('a.conf')
      .and.not.match(/^ran$/m);
  });

  it('cannot change the tools', async () => {
    expect(await outputOf('touch /etc/hosts 2>&1 || :')).to.include('Read-only file system');
  });
});
