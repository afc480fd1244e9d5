import { expect } from 'chai';
import { suspendTolerantClock } from '../../../../lab/util/time/lab-clock.ts';

describe('a timer of the host', () => {
  /** A host whose clock moves on when a test says so. */
  const host = () => {
    let nowMs = 0;
    let timers: { dueMs: number; act: () => void }[] = [];
    const clock = suspendTolerantClock({
      nowMs: () => nowMs,
      after: (ms, act) => {
        const timer = { dueMs: nowMs + ms, act };
        timers.push(timer);
        return () => {
          timers = timers.filter((each) => each !== timer);
        };
      },
    });
    const pass = (ms: number): void => {
      nowMs += ms;
      const due = timers.filter(({ dueMs }) => dueMs <= nowMs);
      timers = timers.filter((each) => !due.includes(each));
      for (const { act } of due) act();
    };
    return { clock, pass };
  };

  it('rings at its time, also if the host is busy', () => {
    const { clock, pass } = host();
    let rings = 0;
    clock.after(5000, () => rings++);
    pass(4999);
    expect(rings).to.equal(0);
    pass(1500);
    expect(rings).to.equal(1);
  });

  it('leaves time to read an answer after hours in which the process was stopped', () => {
    const { clock, pass } = host();
    let rings = 0;
    clock.after(5000, () => rings++);
    const cancel = clock.after(5000, () => expect.fail('the answer was there'));
    pass(3 * 3_600_000);
    expect(rings).to.equal(0);
    cancel();
    pass(2000);
    expect(rings).to.equal(1);
  });
});
