import { expect } from 'chai';
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { thisHost } from '../../../../lab/machines/host/programs.ts';
import {
  buildPlugin,
  pluginFolder,
  pluginSources,
} from '../../../../lab/providers/qemu/virtual-time/plugin.ts';
import { testClockPlugin } from '../../../../lab/providers/qemu/virtual-time/prove.ts';
import { hasHostWork } from '../../../../lab/util/time/lab-clock.ts';
import { inFolder } from '../../cli/run-lab.ts';

/**
 * Builds the plugin in a folder with an awkward name, after changes of one source file, and tests it with
 * this host's QEMU.
 */
const provenWith = (file = 'gate.c', from = '', to = '', ...more: (readonly [string, string])[]) =>
  inFolder(async (parent) => {
    const folder = join(parent, 'my lab: тест, $LIB');
    await mkdir(folder);
    await cp(pluginSources, folder, { recursive: true });
    let text = await readFile(join(folder, file), 'utf8');
    for (const [old, changed] of [[from, to] as const, ...more]) {
      expect(text).to.contain(old);
      text = text.replace(old, changed);
    }
    await writeFile(join(folder, file), text);
    await buildPlugin(folder, folder, ...(from === '' ? ['-Werror'] : []));
    return await testClockPlugin(folder);
  });

describe('the test of virtual time', function () {
  this.timeout(120_000);

  it('accepts the plugin, which compiles without a warning', async () => {
    const proven = await provenWith();
    // Other systems build QEMU in other ways.
    if (/^ID=debian$/m.test(thisHost({}).osRelease)) expect(proven).to.include({ delaysFlushes: true });
    else expect(JSON.stringify(proven)).to.match(/^\{"version":|bypasses/);
  });

  it('accepts a QEMU that begins flushes without the replaced function, and reports that', async () => {
    const proven = await provenWith('flush.c', 'return replace(blk_aio_flush, begin);', 'return true;');
    expect(proven).to.include({ delaysFlushes: false });
  });

  for (const [flaw, file, from, to, why] of [
    [
      'a plugin that was not preloaded',
      ...['main-loop.c', 'wraps = preloaded &&', 'wraps = false &&'],
      'QEMU bypasses the plugin when it calls ppoll, pthread_cond_wait, pthread_cond_timedwait, pthread_cond_signal',
    ],
    [
      'one wrapper that QEMU does not call',
      ...['main-loop.c', 'WRAPPER int pthread_cond_signal', 'int unused_signal'],
      'QEMU bypasses the plugin when it calls pthread_cond_signal',
    ],
    [
      'a plugin that refuses to start',
      ...['gate.c', 'if (!start_watch())', 'if (true)'],
      'QEMU exits when run with the plugin',
    ],
  ])
    it(`finds ${flaw ?? ''}`, async () => {
      expect(await provenWith(file, from, to))
        .to.have.property('why')
        .that.contains(why);
    });
});

describe('the plugin for virtual time', function () {
  this.timeout(120_000);

  it("keeps QEMU's main thread outside if a timer of the guest rings while that thread looks at the timers", async () => {
    const endsQemu = async (...more: (readonly [string, string])[]) =>
      JSON.stringify(
        await provenWith(
          'main-loop.c',
          'if (!only_external_timer_is_due()) return false;',
          '/* the first look is always deceived */',
          ['    main_is_inside = true;', 'if (!is_open) _exit(1); $&'],
          // The main loop stays suspended until the main thread has tried to enter it.
          ['static int wake_fd', 'static volatile bool was_refused; $&'],
          ['struct timespec soon;', '$& was_refused = true;'],
          [
            'lock_devices();\n    return closed;',
            'while (closed && !was_refused) { qemu_notify_event(); usleep(1000); } $&',
          ],
          ...more,
        ),
      ).includes('QEMU exits');
    expect([await endsQemu(), await endsQemu(['is_due || is_open', 'true'])]).to.deep.equal([false, true]);
  });

  it('pauses the clock of the lab while a machine waits for another one to build it', () =>
    inFolder(async (cache) => {
      const { env } = process;
      process.env = { ...env, XDG_CACHE_HOME: cache };
      const both = [pluginFolder(), pluginFolder()];
      try {
        expect(await Promise.race(both)).to.include(cache);
        expect(hasHostWork()).to.equal(true);
      } finally {
        await Promise.allSettled(both);
        process.env = env;
      }
    }));
});
