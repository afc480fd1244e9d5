import { existsSync } from 'node:fs';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { workFolder } from './lab.ts';
import { commandsIn } from './own-project.ts';

/** Its Vagrantfile leaves the file `ran` when Vagrant loads it. */
async function projectWith(machines: string[]) {
  const folder = await mkdtemp(join(workFolder(), 'project-'));
  const lines = [
    'File.write(File.join(__dir__, "ran"), "")',
    'Vagrant.configure("2") do |config|',
    '  config.vm.box = "none"',
    '  config.vm.box_url = "file://#{__dir__}/missing.box"',
    ...machines.map((name) => `  config.vm.define "${name}"`),
    'end',
  ];
  await writeFile(join(folder, 'Vagrantfile'), `${lines.join('\n')}\n`);
  const { lab } = commandsIn({ folder, env: { VAGRANT_DEFAULT_PROVIDER: 'libvirt' } });
  return { lab, hasRun: () => existsSync(join(folder, 'ran')) };
}

describe("a user's Vagrant project, without guests", () => {
  it('is not run by a hunt or a tuning', async () => {
    const { lab, hasRun } = await projectWith(['a', 'b']);
    for (const args of [['hunt', '--tries', '1'], ['tune']]) {
      const { exitCode, stderr } = await lab(...args, './Vagrantfile');
      expect([exitCode, stderr.includes('does not run')], stderr).to.eql([64, true]);
    }
    expect(hasRun()).to.equal(false);
  });

  it('is refused if it has a single machine', async () => {
    const { lab, hasRun } = await projectWith(['alone']);
    const { exitCode, stderr } = await lab('up', './Vagrantfile');
    expect([exitCode, stderr.includes('a single machine'), hasRun()], stderr).to.eql([64, true, true]);
  });

  it("is refused with Vagrant's reason if it does not come up", async () => {
    const { lab } = await projectWith(['a', 'b']);
    const { exitCode, stderr } = await lab('up', './Vagrantfile', '--provider', 'libvirt');
    expect(exitCode, stderr).to.equal(69);
    expect(stderr).to.include('missing.box').and.include("make 'vagrant up' work");
  });
});
