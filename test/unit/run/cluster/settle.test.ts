import { expect } from 'chai';
import { letSettle } from '../../../../lab/run/cluster/settle.ts';
import { setLabClock } from '../../../../lab/util/time/lab-clock.ts';
import { fakeLab } from '../../../fakes/lab.ts';
import { fakeManager, fakeStack, heardProgress } from '../../../fakes/stack.ts';

const options = { progress: heardProgress(), signal: new AbortController().signal };

describe('a cluster after a fault by hand', () => {
  it('gets virtual time until the same server has been active for longer than a detection takes', async () => {
    let nowMs = 0;
    const restoreClock = setLabClock({
      nowMs: () => nowMs,
      after: (ms, act) => {
        const timer = setImmediate(() => {
          nowMs += ms;
          act();
        });
        return () => {
          clearImmediate(timer);
        };
      },
    });
    const active = () => (nowMs < 12_000 ? ['nfs01'] : nowMs < 45_000 ? [] : ['nfs02']);
    const stack = fakeStack({
      manager: () => ({ ...fakeManager, detectionMs: 15_000 }),
      active: () => Promise.resolve(active()),
    });
    try {
      await letSettle(fakeLab().lab, { stack, settings: {} }, options);
    } finally {
      restoreClock();
    }
    expect(nowMs).to.be.within(80_000, 82_000);
  });

  it('needs no time of its own if its machines run anyway', async () => {
    const stack = fakeStack({ active: () => expect.fail('asked') });
    await letSettle(fakeLab().lab, { stack, settings: {} }, options);
  });
});
