import { expect } from 'chai';
import { UsageError } from '../../../../lab/util/errors.ts';
import { durationMs, durationSeconds, campaignLimits } from '../../../../lab/util/time/duration.ts';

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

  const typed = {
    '15': 15,
    '15s': 15,
    '0.5': 0.5,
    '500ms': 0.5,
    '1m': 60,
    '2 min': 120,
    '1.5H': 5400,
    '1h 30m': 5400,
  };
  for (const [text, seconds] of Object.entries(typed))
    it(`in an option may be written as '${text}'`, () => {
      expect(durationSeconds(text, '--for')).to.equal(seconds);
    });

  it('in an option is refused if it could be misread', () => {
    for (const text of ['', '-1', '1,5', '1e3', '1h30', '2 months', '1.2.3s', 'Infinity'])
      expect(() => durationSeconds(text, '--for'), text).to.throw(UsageError, 'is not a valid duration');
    expect(() => durationSeconds('0m', '--for')).to.throw('--for must be more than 0 and at most 24 h');
    expect(() => durationSeconds('4', '--budget', campaignLimits)).to.throw('--budget must be at least 60 s');
  });
});
