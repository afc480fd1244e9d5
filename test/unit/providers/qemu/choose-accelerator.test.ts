import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { chooseAccelerator, expectedTime } from '../../../../lab/providers/qemu/choose-accelerator.ts';
import { findProgram } from '../../../../lab/machines/host/programs.ts';
import { ensureQemuParts } from '../../../../lab/machines/host/qemu-versions.ts';
import { testClockPlugin } from '../../../../lab/providers/qemu/virtual-time/prove.ts';
import type { Progress } from '../../../../lab/util/progress.ts';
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
