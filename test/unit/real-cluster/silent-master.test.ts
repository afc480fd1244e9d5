import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { clientMachine } from '../../../lab/real-cluster/clients/client-machine.ts';
import { startKeeper } from '../../../lab/real-cluster/clients/keeper.ts';
import { serverMachine } from '../../../lab/real-cluster/servers/server-machine.ts';
import { inFolder } from '../cli/run-lab.ts';
import { fakeNetwork, noSignal, until } from './rig.ts';

const server = { name: 'nfs1', destination: 'nfs1' };

/**
 * Installs an ssh whose configuration has a master connection. Its log has the way that each login took.
 * @param ownLogin shell commands for a login that does not use the master
 * @param settings more lines that `ssh -G nfs1` prints
 */
function withMaster(folder: string, ownLogin = '', settings = '') {
  const network = fakeNetwork(folder);
  network.install(
    'ssh',
    `cd '${folder}'
     case " $* " in
       *' -G nfs1 '*) echo 'controlpath /run/master'; echo '${settings}'; exit ;;
       *' -G '*) echo 'controlpath /run/master'; exit ;;
       *' -O '*) echo control >>log; exit ;;
       *ProxyCommand=*ControlPath=none*ssh://gate*) echo 'past the gate' >>log ;;
       *ControlPath=none*) echo own >>log; ${ownLogin} ;;
       *) echo master >>log; echo $$ >>pids; while [ -e silent ] && [ ! -e awake ]; do sleep 0.1; done ;;
     esac
     exec \${*: -1}`,
  );
  const create = (file: string) => () => {
    writeFileSync(join(folder, file), '');
  };
  create('log')();
  return {
    ...network,
    silence: create('silent'),
    wake: create('awake'),
    logins: () => readFileSync(join(folder, 'log'), 'utf8').split('\n').filter(Boolean),
    ask: async () => (await serverMachine(network.access, server).exec('cat', { input: 'hello\n' })).stdout,
  };
}

describe("the user's master connection", function () {
  this.timeout(120_000);

  it('is bypassed once it is silent, and the question still reaches the server', () =>
    inFolder(async (folder) => {
      const { silence, ask, logins } = withMaster(folder);
      silence();
      expect([await ask(), await ask()]).to.deep.equal(['hello\n', 'hello\n']);
      expect(logins()).to.deep.equal(['master', 'own', 'own', 'own']);
    }));

  it('is bypassed to get back to a client', () =>
    inFolder(async (folder) => {
      const { access, silence, cut } = withMaster(folder);
      const keeper = await startKeeper(access, 'web1', 40, noSignal);
      try {
        silence();
        cut();
        expect((await clientMachine('web1', keeper).exec('echo back')).stdout).to.equal('back\n');
      } finally {
        await keeper.end(5);
      }
    }));

  it('is bypassed on a jump host too', () =>
    inFolder(async (folder) => {
      const { silence, ask, logins } = withMaster(folder, 'exit 255', 'proxyjump gate');
      silence();
      expect(await ask()).to.equal('hello\n');
      expect(logins()).to.deep.equal(['master', 'own', 'past the gate', 'past the gate']);
    }));

  it('is waited for if a login needs a second factor', () =>
    inFolder(async (folder) => {
      const refusal = 'echo "nfs1: Permission denied (keyboard-interactive)." >&2; exit 255';
      const { silence, wake, ask, logins } = withMaster(folder, refusal);
      silence();
      const answer = ask();
      await until('a login of its own', () => logins().includes('own'));
      wake();
      expect([await answer, await ask()]).to.deep.equal(['hello\n', 'hello\n']);
      expect(logins()).to.deep.equal(['master', 'own', 'master']);
    }));
});
