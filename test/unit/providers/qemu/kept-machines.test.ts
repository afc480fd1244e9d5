import { expect } from 'chai';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { LabRequest } from '../../../../lab/provider.ts';
import { debian12 } from '../../../../lab/machines/platforms/debian-12.ts';
import { writeMachines, readMachines } from '../../../../lab/providers/qemu/kept-machines.ts';
import type { WantedMachines } from '../../../../lab/providers/qemu/kept-machines.ts';
import type { Machines } from '../../../../lab/providers/qemu/place.ts';
import { fakeTopology } from '../../../fakes/lab.ts';
import { inFolder } from '../../cli/run-lab.ts';

const request: LabRequest = { name: 'one', topology: fakeTopology, platform: debian12 };
const inVirtualTime: Machines['accelerator'] = {
  name: 'tcg',
  threads: 'single',
  gateVersion: 1,
  mips: 500,
  flushMs: 1,
};

/** What is kept of a lab with this accelerator, if these machines are wanted: the accelerator, or nothing. */
async function kept(
  accelerator: Machines['accelerator'],
  wanted: Omit<WantedMachines, 'home'>,
  restores: boolean,
): Promise<Machines['accelerator'] | undefined> {
  const hostKeys = Object.fromEntries(fakeTopology.nodes.map(({ name }) => [name, 'a key']));
  const [stateVersion, kernel, initrd, privateKey, publicKey] = ['4', '/kernel', '/initrd', 'a', 'b'];
  let found: Machines | undefined;
  await inFolder(async (home) => {
    mkdirSync(join(home, request.name));
    await writeMachines(join(home, request.name), {
      stateVersion,
      kernel,
      initrd,
      accelerator,
      privateKey,
      publicKey,
      hostKeys,
    });
    found = await readMachines({ home, ...wanted }, request, { restores });
  });
  return found?.accelerator;
}

describe('the kept machines of a lab', () => {
  it('are used as they are if nothing else is wanted', async () => {
    for (const wanted of [{}, { time: 'virtual' }, { virtualTime: { mips: 500, flushMs: 1 } }] as const)
      expect(await kept(inVirtualTime, wanted, false)).to.deep.equal(inVirtualTime);
  });

  it('are not used with another kind of time or another speed', async () => {
    for (const wanted of [{ time: 'real' }, { virtualTime: { mips: 1000 } }] as const)
      for (const restores of [false, true])
        expect(await kept(inVirtualTime, wanted, restores)).to.equal(undefined);
  });

  it('get other flushes when they are restored, but not while they run', async () => {
    const wanted = { virtualTime: { flushMs: 10 } };
    expect(await kept(inVirtualTime, wanted, false)).to.equal(undefined);
    expect(await kept(inVirtualTime, wanted, true)).to.deep.equal({ ...inVirtualTime, flushMs: 10 });
  });

  it('do not care about virtual time if they have none', async () => {
    const real = { name: 'tcg', threads: 'multi' } as const;
    expect(await kept(real, { virtualTime: { mips: 125, flushMs: 9 } }, false)).to.deep.equal(real);
  });
});
