import { expect } from 'chai';
import { below, edited, filesOf, type Files } from '../../../own-clusters/files.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { plannedTwin } from '../../provisioners/twin/planned-twin.ts';
import { changedLines, patched, setting } from './patched.ts';

describe("a patch of Corosync's timers", function () {
  const tools = storedTools(this, 'patch-corosync');
  const twice = 'corosync-cfgtool -R && corosync-cfgtool -R';
  const withVersion = (version: number) =>
    edited(filesOf('lost-locks'), 'corosync.conf', 'version: 2', `$&\n    config_version: ${version}`);

  const stepsFor = async (files: Files, token: number) => {
    const { commands } = await (await patched(tools, files, setting(`token=${token}`))).plan();
    return commands.filter(({ command }) => command.startsWith('corosync-'));
  };

  it('reloads twice, and then checks the values of a fresh start on every server', async () => {
    const steps = await stepsFor(filesOf('three-nodes'), 2350);
    expect(steps.map(({ on }) => on)).to.deep.equal(['one server', 'every server']);
    expect(steps[0]?.command).to.equal(twice);
    expect(steps[1]?.command).to.include(
      '(token .* 3000|consensus .* 3600|interval .* 750|timeout .* 1500)$',
    );
  });

  it('does what a running twin does for --set token', async () => {
    const { stack, settings } = await plannedTwin(tools, filesOf('lost-locks'), { token: 2000 });
    const ofTwin = JSON.stringify(stack.live?.steps(settings, ['token']));
    const steps = await stepsFor(filesOf('lost-locks'), 2000);
    expect(steps).to.have.length(2);
    for (const { command } of steps) expect(ofTwin).to.include(JSON.stringify(command));
  });

  it('raises config_version once', async () => {
    const { diff } = await patched(tools, withVersion(9), setting('token=2000'), setting('join=60'));
    expect(changedLines(diff).filter((line) => line.includes('config_version'))).to.deep.equal([
      '-    config_version: 9',
      '+    config_version: 10',
    ]);
  });

  it('raises config_version on a server that has the value already, or it could not join', async () => {
    const files = {
      ...below('nfs1', withVersion(9)),
      ...below('nfs2', edited(withVersion(9), 'corosync.conf', 'token: 3000', 'token: 4000')),
    };
    const twin = await plannedTwin(tools, files, { token: 4000 });
    const patch = await patched(tools, files, setting('token=4000'));
    for (const node of ['nfs1', 'nfs2']) {
      expect(twin.file(node, 'corosync.conf')).to.include('config_version: 10');
      expect(patch.files[`${node}/corosync.conf`]).to.include('config_version: 10');
    }
  });

  it('leaves config_version alone if it is not in use, or if the file does not change', async () => {
    const diffs = [
      await patched(tools, filesOf('lost-locks'), setting('token=2000')),
      await patched(tools, withVersion(0), setting('token=2000')),
      await patched(tools, withVersion(9), setting('power-nfs1.pcmk_delay_base=9s')),
    ].map(({ diff }) => changedLines(diff));
    for (const lines of diffs) expect(lines).to.have.length(2);
  });
});
