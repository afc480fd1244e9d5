import { expect } from 'chai';
import { tryRestore } from '../../../../lab/run/cluster/restore.ts';
import { labRequestOf } from '../../../../lab/run/cluster/description.ts';
import { HostError, InfrastructureError, TimeoutError } from '../../../../lab/util/errors.ts';
import { silent } from '../../../../lab/util/progress.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeLab } from '../../../fakes/lab.ts';
import { fakeSpec, fakeStack } from '../../../fakes/stack.ts';

async function restoreFailingWith(error: Error, loadPerCore: number) {
  const { spec, remove } = fakeSpec(fakeLab().lab, fakeStack(), { restore: () => Promise.reject(error) });
  const { signal } = new AbortController();
  return await tryRestore(
    spec.provider,
    labRequestOf(spec),
    'healthy',
    silent,
    signal,
    () => loadPerCore,
  ).finally(remove);
}

describe('a restore that fails twice', () => {
  const timeout = new TimeoutError('nfs01 to answer', 120_000, '');

  it('keeps the snapshot if it ran out of time on an overloaded host', async () => {
    const error = await failureOf(restoreFailingWith(timeout, 6));
    expect(error).to.be.instanceOf(HostError);
    expect(error.message).to.include('a load of 6.0 for each core');
  });

  it('gives up the snapshot if the host was not overloaded, or the failure was no timeout', async () => {
    expect(await restoreFailingWith(timeout, 1)).to.equal(undefined);
    expect(await restoreFailingWith(new InfrastructureError('not a saved state'), 6)).to.equal(undefined);
  });
});
