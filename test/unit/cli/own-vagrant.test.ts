import { chmod, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { inFolder, runLab } from './run-lab.ts';

/** None of these commands gets as far as Vagrant. */
function inProject(labYaml: string, ...args: string[]) {
  return inFolder(async (folder) => {
    await writeFile(join(folder, 'Vagrantfile'), 'abort "the Vagrantfile has run"\n');
    await writeFile(join(folder, 'lab.yaml'), labYaml);
    if (labYaml.includes('# shared')) await chmod(join(folder, 'lab.yaml'), 0o666);
    return await runLab(folder, args);
  });
}

describe("the command line with a user's Vagrant project", () => {
  const targets = 'targets: app:/mnt/shared\n';
  const scenario = ['scenario', '--stack', './Vagrantfile', '--provider', 'libvirt'];
  const refusals: [message: string, labYaml: string, ...args: string[]][] = [
    ['no stack given', targets, 'scenario', 'hard-halt'],
    ['so it does not run', `${targets}stack: Vagrantfile\n`, 'tune'],
    ['so it does not run', targets, 'sweep', 'hard-halt', '--stack', 'Vagrantfile', '--set', 'on=a,b'],
    ['this needs a cluster that lab builds', targets, 'plan', './Vagrantfile'],
    ["it needs knowledge of the cluster's software", targets, ...scenario, 'disk-error'],
    ['lab can only undo its faults', targets, 'up', './Vagrantfile', '--provider', 'qemu'],
    ['--fresh would destroy', targets, 'up', './Vagrantfile', '--provider', 'libvirt', '--fresh'],
    ['whose machines lab always puts back', targets, ...scenario, 'hard-halt', '--keep-failed'],
    ['load does not apply', targets, ...scenario, 'hard-halt', '--load', 'files'],
    ["lab.yaml, line 2: 'app:mnt' has no absolute path", '\ntargets: app:mnt\n', 'up', './Vagrantfile'],
    ['expected an address, or a network', 'allow: [bmc; reboot]\n', 'up', './Vagrantfile'],
    ['can be changed by every user', 'healthy: id # shared\n', 'up', './Vagrantfile'],
    ['there is no file', targets, 'up', 'other/Vagrantfile'],
    [
      '--on is for Vagrant projects',
      targets,
      'scenario',
      'hard-halt',
      'heartbeat-sarge',
      '--provider',
      'qemu',
      '--on',
      'each',
    ],
  ];
  for (const [message, labYaml, ...args] of refusals)
    it(`refuses ${args.join(' ')}: ${message}`, async () => {
      const { code, stderr } = await inProject(labYaml, ...args);
      expect([code, stderr.includes(message)], stderr).to.eql([64, true]);
    });

  it('plans a night of the scenarios that apply', async () => {
    const args = ['nightly', '--stacks', './Vagrantfile', '--provider', 'libvirt', '--list'];
    const { code, stdout, stderr } = await inProject(targets, ...args);
    expect(code, stderr).to.equal(0);
    expect(stdout).to.include('second-failure').and.include('split-brain');
  });
});
