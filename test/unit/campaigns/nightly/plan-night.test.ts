import { expect } from 'chai';
import { planNight } from '../../../../lab/campaigns/nightly/plan-night.ts';
import { resolveSettings } from '../../../../lab/stack/settings.ts';
import { heartbeatSarge as stack } from '../../../../provisioners/heartbeat-sarge.ts';
import { hardHalt as scenario } from '../../../../scenarios/hard-halt.ts';
import { exampleCell } from '../../../fixtures/night-plans.ts';
import { inFolder } from '../../cli/run-lab.ts';

describe('the plan of a night', () => {
  const cell = exampleCell(stack.name, scenario.name, { repeats: 3 });
  const cells = [{ cell, stack, scenario, settings: resolveSettings(stack, {}) }];
  const planned = (provider: Parameters<typeof planNight>[2], jobs: number, notes: string[] = []) =>
    inFolder((folder) => {
      const host = { home: folder, cache: folder, out: folder, jobs, listLabs: () => Promise.resolve([]) };
      return planNight({ ...host, note: (text) => notes.push(text) }, cells, provider, []);
    });
  const expectedHost = () => Promise.resolve({ accelerator: 'virtual', host: { qemu: '10.0.13' } });

  it('expects the kind of host that the provider knows, else one that emulates with this processor', async () => {
    const known = await planned({ name: 'qemu', expectedHost, copyOptions: {} }, 1);
    expect(known.hostClass).to.equal('virtual');
    expect(known.host.emulated).to.equal(true);
    expect([known.slots, known.fits('a', []), known.fits('a', ['b'])]).to.deep.equal([1, true, false]);
    expect((await planned({ name: 'qemu' }, 1)).hostClass).to.match(/^tcg \/ .+ cores?$/);
  });

  it('has one run at a time on a lab that cannot be copied, and says if the jobs do not fit', async () => {
    const notes: string[] = [];
    const { slots, fits } = await planned({ name: 'virtualbox' }, 1000, notes);
    expect([slots, fits('a', ['a'])]).to.deep.equal([1, false]);
    expect(notes.join()).to.match(/^note: \d+ jobs? instead of 1000: /);
  });
});
