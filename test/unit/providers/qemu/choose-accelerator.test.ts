import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { chooseAccelerator, expectedTime } from '../../../../lab/providers/qemu/choose-accelerator.ts';
import { findProgram } from '../../../../lab/machines/host/programs.ts';
import { ensureQemuParts } from '../../../../lab/machines/host/qemu-versions.ts';
import { testClockPlugin } from '../../../../lab/providers/qemu/virtual-time/prove.ts';
import type { Progress } from '../../../../lab/util/progress.ts';
import { InterruptedError } from '../../../../lab/util/errors.ts';
import { waitFor } from '../../../../lab/util/time/wait.ts';
import { failureOf } from '../../../fakes/failure.ts';

/** A QEMU that cannot use KVM, boots emulated machines and does not load the plugin. */
const qemu = (version: string, panic: string): string => `#!/bin/sh
case "$*" in
  --version) echo 'QEMU emulator version ${version}' ;;
  *'-accel kvm'*) exit 1 ;;
  *) printf '%s\\r\\n' 'Kernel panic - not syncing: ${panic}' ;;
esac
`;

describe('the time of new machines', () => {
  const { PATH = '', XDG_CACHE_HOME } = process.env;
  let folder = '';
  const notes: string[] = [];
  const install = (version: string, panic = 'VFS: Unable to mount root fs'): void => {
    writeFileSync(join(folder, 'qemu-system-x86_64'), qemu(version, panic), { mode: 0o755 });
  };
  const progress: Progress = {
    step: (_title, work) => work(progress),
    note: (text) => notes.push(text),
  };

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'lab-test-'));
    notes.length = 0;
    process.env['PATH'] = `${folder}:${PATH}`;
    process.env['XDG_CACHE_HOME'] = folder;
  });
  afterEach(() => {
    process.env['PATH'] = PATH;
    delete process.env['LAB_KVM'];
    if (XDG_CACHE_HOME === undefined) delete process.env['XDG_CACHE_HOME'];
    else process.env['XDG_CACHE_HOME'] = XDG_CACHE_HOME;
    rmSync(folder, { recursive: true });
  });

  it('is real without a compiler, which one line explains', async () => {
    install('7.2.22');
    process.env['PATH'] = folder;
    expect(await expectedTime()).to.equal(undefined);
    expect(await testClockPlugin()).to.deep.equal({ why: 'its plugin cannot be built without gcc' });
  });

  it('is chosen by a kernel that gets as far as its root, not by one that crashes', async () => {
    install('7.2.21');
    expect(await chooseAccelerator({ time: 'real' }, 'vmlinuz', progress)).to.include({ threads: 'multi' });
    install('7.2.22', 'Attempted to kill init!');
    expect(await chooseAccelerator({ time: 'real' }, 'vmlinuz', progress)).to.include({ threads: 'single' });
  });

  it('is not chosen after an interrupt, and the test is not taken for a failure', async () => {
    const booting = join(folder, 'booting');
    const hangs = `#!/bin/sh\n[ "$1" != --version ] || exec echo 'version 7.2.22'\n: > '${booting}'\nexec sleep 600\n`;
    writeFileSync(join(folder, 'qemu-system-x86_64'), hangs, { mode: 0o755 });
    const controller = new AbortController();
    const failure = failureOf(chooseAccelerator({ time: 'real' }, 'vmlinuz', progress, controller.signal));
    await waitFor(
      'the test kernel to start',
      () => Promise.resolve(existsSync(booting) ? { done: true, value: true } : { done: false, state: '' }),
      { timeoutMs: 30_000, everyMs: 10 },
    );
    controller.abort();
    expect(await failure).to.be.instanceOf(InterruptedError);
    expect(existsSync(join(folder, 'lab', 'accelerator.json'))).to.equal(false);
  });

  it('is emulated with LAB_KVM=off, even if KVM works', async () => {
    const alwaysBoots = qemu('7.2.22', 'VFS: Unable to mount root fs').replace('-accel kvm', 'nothing');
    writeFileSync(join(folder, 'qemu-system-x86_64'), alwaysBoots, { mode: 0o755 });
    await chooseAccelerator({ time: 'real' }, 'vmlinuz', progress);
    process.env['LAB_KVM'] = 'off';
    expect(await chooseAccelerator({ time: 'real' }, 'vmlinuz', progress)).to.include({ name: 'tcg' });
    expect(notes.at(-1)).to.match(/^LAB_KVM is off; /);
  });

  it('is refused with LAB_KVM=on if KVM does not work', async () => {
    install('7.2.22');
    process.env['LAB_KVM'] = 'on';
    const refused = await failureOf(chooseAccelerator({}, 'vmlinuz', progress));
    expect(refused.message).to.match(/^LAB_KVM is on, but KVM does not work: .*\/dev\/kvm/);
  });

  it('needs a QEMU that has all devices', async () => {
    await ensureQemuParts();
    const real = findProgram('qemu-system-x86_64', PATH) ?? '';
    writeFileSync(
      join(folder, 'qemu-system-x86_64'),
      `#!/bin/sh\n${real} "$@" | grep -v -e vmgenid -e '^pc '`,
      { mode: 0o755 },
    );
    expect((await failureOf(ensureQemuParts())).message).to.match(/without -machine pc, -device vmgenid$/);
  });

  it('does not blame missing devices if QEMU cannot start', async () => {
    writeFileSync(join(folder, 'qemu-system-x86_64'), '#!/bin/sh\necho no libslirp >&2; exit 127', {
      mode: 0o755,
    });
    expect((await failureOf(ensureQemuParts())).message)
      .to.include('no libslirp')
      .and.not.include('built');
  });

  it('is real if QEMU does not load the plugin, which one line explains', async () => {
    install('7.2.22');
    expect(await chooseAccelerator({}, 'vmlinuz', progress)).not.to.have.property('gateVersion');
    expect(notes.at(-1)).to.match(
      /^the machines run in real time, because virtual time is not possible here: \S/,
    );
    expect(await expectedTime()).to.equal('real');
    process.env['PATH'] = folder;
    rmSync(join(folder, 'qemu-system-x86_64'));
    expect(await expectedTime()).to.equal(undefined);
    process.env['PATH'] = `${folder}:${PATH}`;
    install('7.2.22');
    const refused = await failureOf(chooseAccelerator({ time: 'virtual' }, 'vmlinuz', progress));
    expect(refused).to.match(/virtual time is not possible here/);
  });
});
