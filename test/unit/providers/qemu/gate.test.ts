import { expect } from 'chai';
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { thisHost } from '../../../../lab/host/programs.ts';
import { buildPlugin, pluginSources } from '../../../../lab/providers/qemu/virtual-time/plugin.ts';
import { proveGate } from '../../../../lab/providers/qemu/virtual-time/prove.ts';
import { inFolder } from '../../cli/run-lab.ts';

/** Builds the plugin in a folder with an awkward name, after one change of its sources, and tests it with this host's QEMU. */
const provenWith = (file = 'gate.c', from = '', to = '') =>
  inFolder(async (parent) => {
    const folder = join(parent, 'my lab: тест, $LIB');
    await mkdir(folder);
    await cp(pluginSources, folder, { recursive: true });
    const text = await readFile(join(folder, file), 'utf8');
    expect(text).to.contain(from);
    await writeFile(join(folder, file), text.replace(from, to));
    await buildPlugin(folder, folder, ...(from === '' ? ['-Werror'] : []));
    return await proveGate(folder);
  });

describe('the test of virtual time', function () {
  this.timeout(120_000);

  it('accepts the plugin, which compiles without a warning', async () => {
    const proven = await provenWith();
    // Other systems build QEMU in other ways.
    if (/^ID=debian$/m.test(thisHost({}).osRelease)) expect(proven).to.have.keys('version');
    else expect(JSON.stringify(proven)).to.match(/^\{"version":|cannot delay|bypasses/);
  });

  for (const [flaw, file, from, to, why] of [
    [
      'flushes that QEMU begins without the replaced function',
      ...['flush.c', 'return replace(blk_aio_flush, begin);', 'return true;'],
      'the plugin cannot delay the flushes of this QEMU',
    ],
    [
      'a plugin that was not preloaded',
      ...['door.c', 'wraps = preloaded &&', 'wraps = false &&'],
      'QEMU bypasses the plugin when it calls ppoll, pthread_cond_wait, pthread_cond_timedwait, pthread_cond_signal',
    ],
    [
      'one wrapper that QEMU does not call',
      ...['door.c', 'WRAPPER int pthread_cond_signal', 'int unused_signal'],
      'QEMU bypasses the plugin when it calls pthread_cond_signal',
    ],
    [
      'a plugin that refuses to start',
      ...['gate.c', 'if (!start_watch())', 'if (true)'],
      'QEMU ends with the plugin',
    ],
  ])
    it(`finds ${flaw ?? ''}`, async () => {
      expect(await provenWith(file, from, to))
        .to.have.property('why')
        .that.contains(why);
    });
});
