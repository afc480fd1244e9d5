import { expect } from 'chai';
import { execa } from 'execa';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inFolder } from '../unit/cli/run-lab.ts';

const host = fileURLToPath(new URL('../../lab/vagrantfile/lib/host.rb', import.meta.url));

/** Returns the value of a Ruby expression with Lab::Host. */
async function ask(expression: string, env: NodeJS.ProcessEnv): Promise<unknown> {
  const words = ['-rvagrant', '-rjson', `-r${host}`, '-e', `puts JSON.generate(Lab::Host.${expression})`];
  return JSON.parse((await execa('ruby', words, { env, timeout: 60_000 })).stdout);
}

describe('what a Vagrantfile finds out about its host', () => {
  for (const [works, when, flags, qemu] of [
    [true, 'a firmware runs under it', 'fpu vmx', 'exit 0'],
    [false, 'the processor has no virtualisation', 'fpu hypervisor', 'exit 0'],
    [false, 'QEMU cannot use it', 'fpu svm', 'exit 1'],
    [false, 'a firmware hangs under it', 'fpu svm', 'exec sleep 100'],
  ] as const)
    it(`KVM ${works ? 'works' : 'does not work'} if ${when}`, () =>
      inFolder(async (folder) => {
        await writeFile(join(folder, 'cpuinfo'), `flags\t: ${flags}\n`);
        await writeFile(join(folder, 'qemu-system-x86_64'), `#!/bin/sh\n${qemu}\n`, { mode: 0o755 });
        const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
        expect(await ask(`kvm_works?("/dev/null", "${folder}/cpuinfo")`, env)).to.equal(works);
      }));

  it('LAB_KVM overrides the test', async () => {
    expect([await ask('kvm?', { LAB_KVM: 'on' }), await ask('kvm?', { LAB_KVM: 'off' })]).to.deep.equal([
      true,
      false,
    ]);
  });

  it('guests get the proxy under an address that they can reach', async () => {
    const env = {
      http_proxy: 'me:a b@localhost:3128',
      https_proxy: '',
      HTTPS_PROXY: 'http://p:8',
      no_proxy: 'localhost',
    };
    const others = { https_proxy: 'http://p:8', no_proxy: 'localhost' };
    expect(await ask('proxies(:virtualbox)', env)).to.deep.equal({
      http_proxy: 'http://me:a b@10.0.2.2:3128',
      ...others,
    });
    expect(await ask('proxies(:libvirt)', env)).to.deep.equal(others);
  });
});
