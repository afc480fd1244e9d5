import { expect } from 'chai';
import { debian12 } from '../../../../lab/machines/platforms/debian-12.ts';
import type { LabRequest } from '../../../../lab/provider.ts';
import { limitingFailedRestores } from '../../../../lab/providers/virtualbox/restores.ts';
import { TooSlowError } from '../../../../lab/providers/virtualbox/pause-limit.ts';
import { tryRestore } from '../../../../lab/run/cluster/restore.ts';
import { HostError, InfrastructureError, TimeoutError } from '../../../../lab/util/errors.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeLab, fakeTopology } from '../../../fakes/lab.ts';
import { fakeSpec, fakeStack, heardProgress } from '../../../fakes/stack.ts';

const never = new AbortController().signal;
const requestOf = (name: string): LabRequest => ({ name, topology: fakeTopology, platform: debian12 });
const hang = new TimeoutError('nfs01 to answer SSH', 300_000, 'no answer');
const refusal = new InfrastructureError("Failed to load unit 'cpum' (VERR_CPUM_INVALID_XCR0)");

/** A VirtualBox whose first restores fail with these errors. */
function virtualBoxWith(...failures: Error[]) {
  const { lab } = fakeLab();
  const restore = () => {
    const failure = failures.shift();
    return failure === undefined ? Promise.resolve(lab) : Promise.reject(failure);
  };
  const { spec, asked, remove } = fakeSpec(lab, fakeStack(), { restore });
  remove();
  const provider = limitingFailedRestores(spec.provider);
  const progress = heardProgress();
  return {
    asked,
    notes: () => progress.notes.join('\n'),
    up: (name: string) => provider.up(requestOf(name), progress, never),
    restores: async (name: string) =>
      (await tryRestore(provider, requestOf(name), 'healthy', progress, never)) !== undefined,
  };
}

describe('a VirtualBox that fails to restore saved states', () => {
  it('is waited for once, and is named as a possible cause', async () => {
    const { restores, asked, notes } = virtualBoxWith(hang, hang);
    expect(await restores('one')).to.equal(false);
    expect(asked).to.deep.equal(['restore']);
    expect(notes()).to.include(hang.message).and.include('some releases of VirtualBox');
  });

  for (const failures of [[hang], [refusal, refusal]])
    it(`is not asked again after a new snapshot has failed with a ${failures[0]?.name}`, async () => {
      const { up, restores, asked, notes } = virtualBoxWith(...failures);
      await up('one');
      await restores('one');
      asked.length = 0;
      expect([await restores('one'), await restores('two')]).to.deep.equal([false, false]);
      expect(asked).to.deep.equal([]);
      expect(notes()).to.include('not tried, because VirtualBox has already failed');
    });

  it('is asked again if only an old snapshot has failed', async () => {
    const { up, restores } = virtualBoxWith(hang);
    expect(await restores('one')).to.equal(false);
    await up('one');
    expect(await restores('one')).to.equal(true);
  });

  it('is not blamed for a single refusal', async () => {
    const { up, restores, notes } = virtualBoxWith(refusal);
    await up('one');
    expect([await restores('one'), await restores('one')]).to.deep.equal([true, true]);
    expect(notes()).not.to.include('some releases');
  });

  for (const error of [new TooSlowError('resume', 1400, 1000), new HostError('VERR_DISK_FULL')])
    it(`keeps its snapshot after "${error.message}"`, async () => {
      const { up, restores } = virtualBoxWith(error);
      await up('one');
      expect(await failureOf(restores('one'))).to.be.instanceOf(HostError);
      expect(await restores('one')).to.equal(true);
    });
});
