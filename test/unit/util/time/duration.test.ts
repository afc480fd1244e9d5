import { expect } from 'chai';
import { UsageError } from '../../../../lab/util/errors.ts';
import { durationMs, durationSeconds } from '../../../../lab/util/time/duration.ts';

describe('a duration', () => {
  const examples = {
    '10': 10_000,
    '0.5s': 500,
    '500msec': 500,
    '9000 ms': 9000,
    '2 minutes': 120_000,
    '1m30s': 90_000,
    P1DT1H: 90_000_000,
  };
  for (const [text, ms] of Object.entries(examples))
    it(`of '${text}' lasts ${ms} ms`, () => {
      expect(durationMs(text)).to.equal(ms);
    });

  it('in an option must be in days, hours or minutes, and above zero', () => {
    expect(durationSeconds('1h30m', '--budget')).to.equal(5400);
    for (const text of ['90', '30s', '1.5h', '30m1h', '0m', ''])
      expect(() => durationSeconds(text, '--budget'), text).to.throw(UsageError, 'is not a valid duration');
  });
});
