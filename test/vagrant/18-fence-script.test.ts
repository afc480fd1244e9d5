import { expect } from 'chai';
import { execa } from 'execa';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fixedFile } from '../../lab/vagrantfile/ruby-files.ts';
import { withPrograms } from '../unit/providers/vagrant/fake-programs.ts';

describe('fence.rb of a standalone cluster', () => {
  for (const [state, actions] of [
    ['running', ['controlvm two reset']],
    ['paused', ['controlvm two poweroff', 'startvm two --type headless']],
  ] as const)
    it(`reboots a machine of VirtualBox that is ${state}`, () =>
      withPrograms(async ({ folder, script, calls }) => {
        const own = join(folder, 'nfs01', 'virtualbox');
        for (const [node, id] of Object.entries({ nfs01: 'one', nfs02: 'two' })) {
          await mkdir(join(folder, node, 'virtualbox'), { recursive: true });
          await writeFile(join(folder, node, 'virtualbox', 'id'), id);
        }
        await writeFile(join(own, 'fence.rb'), fixedFile('scripts/fence.rb'));
        const login = { servers: ['nfs01', 'nfs02'], private_key_path: ['key'], port: 22 };
        await writeFile(join(own, 'fence.json'), JSON.stringify(login));
        await script(
          'ssh',
          'echo 0123456789abcdef reboot nfs02; read -r answer; echo "$answer" >$here/answer',
        );
        await script(
          'VBoxManage',
          `case $1 in list) [ -e $here/answer ] || echo one two ;; showvminfo) echo 'VMState="${state}"' ;; esac`,
        );
        const { stderr } = await execa('ruby', [join(own, 'fence.rb')], { timeout: 60_000 });
        expect(stderr).to.include('reboot nfs02: ok on');
        const done = (await calls()).filter((call) => /controlvm|startvm/.test(call));
        expect(done).to.deep.equal(actions.map((each) => `VBoxManage ${each}`));
      }));
});
