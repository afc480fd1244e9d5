import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { ensureKvmIsNotLost } from '../../../../lab/providers/qemu/keep-kvm.ts';
import { suitsKvmChoice, writeMachines } from '../../../../lab/providers/qemu/kept-machines.ts';
import { HostError } from '../../../../lab/util/errors.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { inFakeHost } from '../../machines/host/fake-host.ts';

const qemuWithoutKvm = `case "$*" in
  --version) echo 'QEMU emulator version 7.2.22' ;;
  *'-accel kvm'*) exit 1 ;;
  *) printf '%s\\r\\n' 'Kernel panic - not syncing: VFS: Unable to mount root fs' ;;
esac`;

/** Prepares to replace a cluster that was frozen with this accelerator, on a host whose KVM does not work. */
function replace(name: 'kvm' | 'tcg', choice: string): Promise<void> {
  return inFakeHost(async (host) => {
    await host.script('qemu-system-x86_64', qemuWithoutKvm);
    const state = join(host.folder, 'one');
    await mkdir(join(state, 'snapshots'), { recursive: true });
    const kernel = join(host.folder, 'vmlinuz');
    await writeFile(kernel, '');
    const keys = { privateKey: '', publicKey: '', hostKeys: {} };
    const accelerator = { name, threads: 'multi' } as const;
    await writeMachines(state, { stateVersion: '', kernel, initrd: '', accelerator, ...keys });
    const { env } = process;
    process.env = {
      ...env,
      PATH: `${host.path}:${env['PATH']}`,
      XDG_CACHE_HOME: host.folder,
      LAB_KVM: choice,
    };
    try {
      await ensureKvmIsNotLost({ home: host.folder }, 'one', new AbortController().signal);
    } finally {
      process.env = env;
    }
  });
}

describe('a frozen cluster on a host whose KVM does not work', () => {
  it('is not replaced if it needs KVM', async () => {
    const error = await failureOf(replace('kvm', ''));
    expect(error).to.be.instanceOf(HostError);
    expect(error.message).to.match(/^the frozen cluster one needs KVM: .*\/dev\/kvm/);
    expect(error).to.have.property('hint').that.includes('LAB_KVM=off');
  });

  it('may be replaced with LAB_KVM=off, or if it is emulated', async () => {
    await replace('kvm', 'off');
    await replace('tcg', '');
  });
});

describe('LAB_KVM', () => {
  it('rejects machines of the other kind, unless virtual time was asked for', () => {
    expect(suitsKvmChoice({ name: 'kvm' }, undefined, 'off')).to.equal(false);
    expect(suitsKvmChoice({ name: 'kvm' }, undefined, 'on')).to.equal(true);
    expect(suitsKvmChoice({ name: 'tcg' }, 'real', 'on')).to.equal(false);
    expect(suitsKvmChoice({ name: 'tcg' }, 'real', 'off')).to.equal(true);
    expect(suitsKvmChoice({ name: 'tcg' }, 'virtual', 'on')).to.equal(true);
  });
});
