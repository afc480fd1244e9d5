import { expect } from 'chai';
import {
  restorableFlushMs,
  withoutFlushDelay,
} from '../../../../lab/providers/qemu/virtual-time/flush-delay.ts';
import { HostError } from '../../../../lab/util/errors.ts';
import { heardProgress } from '../../../fakes/stack.ts';

describe('a QEMU that cannot delay flushes', () => {
  it('runs without the default delay, which one line explains', () => {
    const progress = heardProgress();
    expect(withoutFlushDelay(undefined, progress)).to.equal(0);
    expect(progress.notes).to.deep.equal([
      'this QEMU cannot delay disk flushes, so they take 0 ms instead of 0.05 ms',
    ]);
  });

  it('runs without a note if the user wants no delay', async () => {
    const progress = heardProgress();
    expect([withoutFlushDelay(0, progress), await restorableFlushMs(0, undefined, progress)]).to.deep.equal([
      0, 0,
    ]);
    expect(progress.notes).to.deep.equal([]);
  });

  for (const askedMs of [0.05, 10])
    it(`refuses a flushMs of ${askedMs} that the user has set`, () => {
      expect(() => withoutFlushDelay(askedMs, heardProgress())).to.throw(HostError, `flushMs ${askedMs}`);
    });
});
