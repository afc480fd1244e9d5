import { expect } from 'chai';
import { momentOf } from '../../../../lab/cli/results/moments.ts';
import { UsageError } from '../../../../lab/util/errors.ts';
import { keptRecord, parseRecord } from '../../../fixtures/kept-records.ts';

describe('a moment of a recorded run', () => {
  // A planned switchover: the first window opens at 6.561 s, and nfs02 is promoted at 8.875 s.
  const record = parseRecord(keptRecord('schema-5-virtual-time'), 'schema-5');
  const secondsOf = (text: string): number => Math.round(momentOf(record, text)) / 1000;

  const known: Record<string, number> = {
    promoted: 8.875,
    'promoted-50ms': 8.825,
    'promoted+1.5s': 10.375,
    'promoted-2': 6.875,
    'takeover-begun': 8.537,
    '0:08.5': 8.5,
    '1:02': 62,
    '1:02-500ms': 61.5,
    '12.5': 19.061,
    '12500ms': 19.061,
    '-1s': 5.561,
  };
  for (const [text, seconds] of Object.entries(known))
    it(`is at ${seconds} s for ${text}`, () => {
      expect(secondsOf(text)).to.equal(seconds);
    });

  it('counts events from the first fault', () => {
    const promotions = record.events.filter(({ kind }) => kind === 'promoted').map(({ atMs }) => atMs);
    expect(promotions).to.have.length(3);
    expect([momentOf(record, 'promoted:1'), momentOf(record, 'promoted:2')]).to.deep.equal(
      promotions.slice(1),
    );
  });

  const refused: Record<string, RegExp> = {
    promotion: /^run .* has no event 'promotion' after its first fault$/,
    'promoted:3': /event promoted occurs only 2 times$/,
    'promoted:0': /'promoted:0' is not a valid event or time$/,
    promoted50ms: /is not a valid event or time$/,
    'promoted-50m': /is not a valid event or time$/,
    'promoted -50ms': /is not a valid event or time$/,
    '1:2': /is not a valid event or time$/,
    '': /is not a valid event or time$/,
    'promoted-1m': /is not a valid event or time$/,
    '2:00': /^'2:00' is at 2:00.000, but the run lasted 1:54.631$/,
    'promoted-9s': /is not after the start of the run$/,
  };
  for (const [text, message] of Object.entries(refused))
    it(`does not exist for '${text}'`, () => {
      expect(() => momentOf(record, text)).to.throw(UsageError, message);
    });

  it('is refused with the events that the run has', () => {
    let hint = '';
    try {
      momentOf(record, 'promotion');
    } catch (error) {
      if (error instanceof UsageError) hint = error.hint ?? '';
    }
    expect(hint).to.match(/^promoted +2 +0:08\.875 +nfs02 +change resource name:r0 role:Primary$/m);
    expect(hint).not.to.match(/^step /m);
  });
});
