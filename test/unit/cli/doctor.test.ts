import { expect } from 'chai';
import { execa } from 'execa';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inFolder } from './run-lab.ts';

const bin = fileURLToPath(new URL('../../../bin/lab.js', import.meta.url));

/** Runs lab doctor on a host without any programs, so that no provider can run. */
const doctorWith = (labYaml: string, ...args: string[]) =>
  inFolder(async (folder) => {
    await writeFile(join(folder, 'lab.yaml'), labYaml);
    const { stdout, stderr, exitCode } = await execa(
      process.execPath,
      [bin, 'doctor', '--json', '--quiet', ...args],
      {
        cwd: folder,
        env: { PATH: folder, XDG_CACHE_HOME: join(folder, 'cache'), LAB_PROVIDER: '' },
        reject: false,
      },
    );
    const { provider } = JSON.parse(stdout) as { provider: { name: string; why: string } };
    return { provider, stderr, exitCode };
  });

describe('lab doctor', function () {
  this.timeout(60_000);

  it('judges the provider in lab.yaml', async () => {
    const { provider, exitCode } = await doctorWith('provider: libvirt\n');
    expect(provider).to.deep.equal({ name: 'libvirt', why: 'from lab.yaml' });
    expect(exitCode).to.equal(69);
  });

  it('prefers --provider to lab.yaml', async () => {
    const { provider, exitCode } = await doctorWith('provider: libvirt\n', '--provider', 'virtualbox');
    expect(provider).to.deep.equal({ name: 'virtualbox', why: 'from --provider' });
    expect(exitCode).to.equal(69);
  });

  it('checks the host although lab.yaml has a mistake, and says so', async () => {
    const { provider, stderr } = await doctorWith('provider: libvirt\nstak: x\n');
    expect(provider.why).not.to.equal('from lab.yaml');
    expect(stderr).to.match(/^note: the provider in lab.yaml was not checked: lab.yaml.*2.*stak/);
  });
});
