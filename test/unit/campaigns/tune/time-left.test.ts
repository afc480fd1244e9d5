import { expect } from 'chai';
import { estimateTimeLeft, whyTooShort } from '../../../../lab/campaigns/tune/time-left.ts';

describe('the time of a tuning', () => {
  it('is known to exceed --for after the first run of a slow host', async () => {
    let nowMs = 0;
    const timeLeft = estimateTimeLeft(1, () => nowMs);
    timeLeft.setUpcoming([{}, {}]);
    expect(whyTooShort(900, 0, timeLeft.seconds())).to.equal(undefined);
    await timeLeft.during({}, false, () => Promise.resolve((nowMs = 330_000)));
    expect(timeLeft.seconds()).to.equal(3 * (140 + 2 * 110));
    expect(whyTooShort(900, 330, timeLeft.seconds())).to.include('--for 15 min is too short');
  });
});
