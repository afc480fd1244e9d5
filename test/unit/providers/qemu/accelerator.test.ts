import { setImmediate } from 'node:timers/promises';
import { expect } from 'chai';
import { compareBoots, isFinal, type Boot } from '../../../../lab/providers/qemu/accelerator.ts';

/** A boot that the test ends. */
function boot(output = '') {
  let resolveEnd: (end: Awaited<Boot['end']>) => void = () => undefined;
  const end: Boot['end'] = new Promise((resolve) => (resolveEnd = resolve));
  const finish = (boots: boolean, seen = 'no output') => {
    resolveEnd({ boots, seconds: '3.0', seen });
  };
  const made = {
    end,
    finish,
    wasKilled: false,
    output: () => output,
    kill: () => {
      made.wasKilled = true;
      finish(false);
    },
  };
  return made;
}

describe('the accelerator', () => {
  it('is tested again after a failure that may pass', () => {
    expect(isFinal({ name: 'kvm', threads: 'multi' }, true)).to.equal(true);
    expect(isFinal({ name: 'tcg', threads: 'multi' }, false)).to.equal(true);
    expect(isFinal({ name: 'tcg', threads: 'multi' }, true)).to.equal(false);
    expect(isFinal({ name: 'tcg', threads: 'single' }, false)).to.equal(false);
  });

  it('is KVM if a kernel boots under it, and the emulated one is ended', async () => {
    const kvm = boot('Linux version');
    const emulated = boot();
    kvm.finish(true);
    expect(await compareBoots(kvm, emulated)).to.include({ name: 'kvm' });
    expect(emulated.wasKilled).to.equal(true);
  });

  it('is emulation as soon as a kernel boots there while one under KVM has printed nothing', async () => {
    const kvm = boot('');
    const emulated = boot();
    emulated.finish(true);
    const proven = await compareBoots(kvm, emulated);
    expect(proven).to.include({ name: 'tcg', threads: 'multi' });
    expect(proven.why).to.contain('did not boot under it within 3.0 s (no output)');
    expect(kvm.wasKilled).to.equal(true);
  });

  it('is KVM on a busy host, where a kernel under it prints and boots later than the emulated one', async () => {
    const kvm = boot('Linux version');
    const emulated = boot();
    const proven = compareBoots(kvm, emulated);
    emulated.finish(true);
    await setImmediate();
    expect(kvm.wasKilled).to.equal(false);
    kvm.finish(true);
    expect(await proven).to.include({ name: 'kvm' });
  });

  it('is emulation in one thread if several do not work', async () => {
    const emulated = boot();
    emulated.finish(false, 'illegal instruction');
    const proven = await compareBoots(undefined, emulated);
    expect(proven).to.include({ name: 'tcg', threads: 'single' });
    expect(proven.why).to.equal(
      '/dev/kvm cannot be opened; multi-threaded emulation failed (illegal instruction)',
    );
  });
});
