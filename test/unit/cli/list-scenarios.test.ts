import { expect } from 'chai';
import { inFolder, runLab } from './run-lab.ts';

describe('lab list scenarios', function () {
  this.timeout(30_000);

  const daemonKills = (words: string[], env = {}) =>
    inFolder(async (folder) => {
      const { stdout } = await runLab(folder, ['list', 'scenarios', '--json', ...words], env);
      const names = (JSON.parse(stdout) as { name: string }[]).map(({ name }) => name);
      return names.filter((name) => /^kill-(?:heartbeat|corosync)$/.test(name));
    });

  it('lists only those that apply to a stack that is named', async () => {
    expect(await daemonKills(['--stack', 'heartbeat-sarge'])).to.deep.equal(['kill-heartbeat']);
    expect(await daemonKills(['pacemaker-nfs'])).to.deep.equal(['kill-corosync']);
    expect(await daemonKills([], { LAB_STACK: 'pacemaker-nfs' })).to.have.length(2);
  });

  it('refuses an unknown stack', () =>
    inFolder(async (folder) => {
      expect((await runLab(folder, ['list', 'scenarios', '--stack', 'heartbeat-sarg'])).code).to.equal(64);
    }));
});
