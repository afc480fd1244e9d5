import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import type { MachineSpec } from '../../../../lab/providers/qemu/arguments.ts';
import { createOverlay, startMachine } from '../../../../lab/providers/qemu/machine.ts';
import { machineSockets } from '../../../../lab/providers/qemu/paths.ts';
import { endMachine } from '../../../../lab/providers/qemu/process.ts';
import { failureOf } from '../../../fakes/failure.ts';

/** Returns what the real QEMU reports for a saved state that is none. No guest runs. */
async function failureWith({ hasDisk }: { hasDisk: boolean }): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'lab-'));
  const at = (name: string): string => join(folder, name);
  const spec: MachineSpec = {
    name: 'nfs01',
    hardware: { memoryMib: 32, cpus: 1, nics: 0, secondSerial: false },
    accelerator: { name: 'tcg', threads: 'single' },
    files: {
      kernel: at('kernel'),
      initrd: at('initrd'),
      disk: at('disk'),
      console: at('console'),
      saved: at('saved'),
      ...machineSockets(folder, 'nfs01'),
    },
    nicMacs: [],
    nicSockets: [],
    commandSocket: at('commands'),
  };
  const commands = createServer((socket) => socket.destroy());
  try {
    await once(commands.listen(spec.commandSocket), 'listening');
    // QEMU only checks the header of the kernel: the mark "HdrS" and a version of the boot protocol.
    const kernel = Buffer.alloc(16_384);
    kernel.write('HdrS\x03\x02', 0x202, 'latin1');
    kernel.writeUInt32LE(0x37ff_ffff, 0x22c);
    await writeFile(spec.files.kernel, kernel);
    for (const name of ['initrd', 'raw', 'memory']) await writeFile(at(name), Buffer.alloc(4096));
    if (hasDisk) await createOverlay(spec.files.disk, at('raw'), 'raw');
    return (await failureOf(startMachine(spec, at('memory')))).message;
  } finally {
    await endMachine(spec.files);
    commands.close();
    await rm(folder, { recursive: true });
  }
}

describe('the error of a machine that does not start', function () {
  this.timeout(120_000);

  it('has the reason that QEMU prints in the background', async () => {
    expect(await failureWith({ hasDisk: true })).to.include('Not a migration stream');
  });

  it('has the reason that QEMU prints before that', async () => {
    expect(await failureWith({ hasDisk: false })).to.match(/did not start[^]*Could not open/);
  });
});
