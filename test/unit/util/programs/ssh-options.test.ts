import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { plainCommandOptions } from '../../../../lab/util/programs/ssh-options.ts';

describe('the options of ssh for a plain command', () => {
  let folder: string;
  before(function () {
    if (spawnSync('ssh', ['-V']).error !== undefined) this.skip();
  });
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'lab-ssh-'));
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  /** With -G, ssh prints its settings and does not connect. */
  const settingsWith = (config: string[], ...more: string[]): string[] => {
    const file = join(folder, 'config');
    writeFileSync(file, `${config.join('\n')}\n`);
    const args = ['-G', '-F', file, ...plainCommandOptions, ...more, 'localhost', 'true'];
    const { status, stdout, stderr } = spawnSync('ssh', args, { encoding: 'utf8' });
    expect(status, stderr).to.equal(0);
    return stdout.split('\n');
  };

  it('override what is meant for an interactive login or a tunnel', () => {
    const overridden = [
      'remotecommand tmux attach',
      'requesttty force',
      'sessiontype none',
      'stdinnull yes',
      'forkafterauthentication yes',
      'permitlocalcommand yes',
      'localforward 8080 [localhost]:80',
      'forwardx11 yes',
      'controlmaster auto',
    ];
    expect(settingsWith(overridden).filter((line) => overridden.includes(line))).to.deep.equal([]);
  });

  it('keep the way to the machine', () => {
    const kept = ['user admin', 'port 2222', 'proxyjump gate', 'controlpath /run/master', 'forwardagent yes'];
    expect(settingsWith(kept)).to.include.members(kept);
  });

  it('work with an ssh that is older than one of them', () => {
    expect(settingsWith([], '-o', 'SettingOfALaterVersion=no')).to.include('requesttty false');
  });

  it('work with a configuration that ignores settings of its own', () => {
    expect(settingsWith(['IgnoreUnknown OwnSetting', 'OwnSetting yes', 'User admin'])).to.include(
      'user admin',
    );
  });
});
