import { expect } from 'chai';
import { judgeCalls } from '../../../../lab/checks/parts/judge-calls.ts';
import { clientsResume } from '../../../../lab/checks/clients-resume.ts';
import { measurementSound } from '../../../../lab/checks/measurement-sound.ts';
import { stallWithinBudget } from '../../../../lab/checks/stall-within-budget.ts';
import { measuredPeriod, windowsOf } from '../../../../lab/real-cluster/record/windows.ts';
import { hasRecovered, newRecovery, noteOperation } from '../../../../lab/results/clients/recovery.ts';
import type { Sample } from '../../../../lab/results/clients/stall.ts';
import { gapsOfRun } from '../../../../lab/results/clients/stalls-outside-windows.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { clientResult } from '../../../../lab/run/record/build-record.ts';
import { exampleMeasurement } from '../../../fixtures/measurement.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { columns } from '../../../fixtures/samples.ts';

/** Says whether operation `n` is affected. There are ten in a second. */
type Pattern = (n: number) => boolean;
const never: Pattern = () => false;
const during =
  (...periods: [number, number][]): Pattern =>
  (n) =>
    periods.some(([from, to]) => n >= 10 * from && n < 10 * to);

function operations(fails: Pattern, hangs = never, seconds = 100): Sample[] {
  return Array.from({ length: 10 * seconds + 1 }, (_, n) => n)
    .filter((n) => !hangs(n))
    .map((n) => ({ dueMs: 100 * n, startMs: 100 * n, endMs: 100 * n, error: fails(n) ? 'HTTP503' : null }));
}

/** Returns a measurement of 100 s with --max-stall 5. */
function recordOf(samples: Sample[]): RunRecord {
  const writer = { client: 'web1', intervalMs: 100, samples, ledger: [], path: '' };
  const windows = windowsOf([writer], measuredPeriod([writer], 2000, 100_000), [], 5);
  const clients = [clientResult({ ...writer, workload: 'unknown' }, null, windows)];
  return exampleRecord({ measurement: exampleMeasurement(), clients, windows, events: [], faults: [] });
}

describe('the recovery of a client of a real cluster', () => {
  const from10 = (pattern: Pattern) => (n: number) => n >= 100 && pattern(n - 100);
  const cases: [string, Sample[], (number | string)[], string][] = [
    ['a clean failover', operations(during([10, 14])), [4], 'pass'],
    ['a failover just before the end', operations(during([95, 99])), [4], 'pass'],
    ['a failover and a failback', operations(during([10, 14], [24.1, 27])), [4, 2.9], 'pass'],
    ['two outages with 3 s between them', operations(during([10, 14], [17.1, 21])), [11], 'fail'],
    ['two outages with 9 s between them', operations(during([10, 14], [23, 26])), [16], 'fail'],
    ['two hangs with 3 s between them', operations(never, during([10, 14], [17, 21])), [11], 'fail'],
    ['an outage and a hang', operations(during([10, 14]), during([19, 23])), [13], 'fail'],
    [
      'two outages around a slow write',
      operations(during([10, 14], [23, 26]), during([18, 19.2])),
      [16],
      'fail',
    ],
    ['three outages far apart', operations(during([10, 14], [40, 43], [70, 72])), [4, 3, 2], 'pass'],
    [
      'a slow write between two outages',
      operations(during([10, 14], [30, 33]), during([20, 21.5])),
      [4, 1.5, 3],
      'pass',
    ],
    ['two outages with a brief success', operations(during([10, 14], [16, 20])), [10], 'fail'],
    ['7 of 8 fail', operations(from10((n) => n % 8 < 7)), ['> 90'], 'fail'],
    ['1 of 2 fails', operations(from10((n) => n % 2 === 0)), ['> 90'], 'fail'],
    ['1 of 20 fails', operations(from10((n) => n % 20 === 0)), ['> 90'], 'fail'],
    ['1 of 130 fails', operations(from10((n) => n % 130 === 0)), ['> 90'], 'fail'],
    ['1 of 8 fails for a while', operations(from10((n) => n % 8 === 0 && n <= 200)), [20.1], 'fail'],
    ['flapping that ends', operations(during([10, 12], [27, 29], [44, 46])), [36], 'fail'],
    ['flapping until the end', operations(from10((n) => n % 170 < 20)), ['> 90'], 'fail'],
    [
      'hangs with single writes between them',
      operations(
        never,
        from10((n) => n % 30 < 29 && n < 120),
      ),
      [11.9],
      'fail',
    ],
  ];
  for (const [title, samples, stalls, verdict] of cases)
    it(`${title}: stalls of ${stalls.join(' s, ')} s`, () => {
      const record = recordOf(samples);
      const found = gapsOfRun(record).map(({ seconds, open }) => (open ? `> ${seconds}` : seconds));
      expect(found).to.deep.equal(stalls);
      expect(record.windows[0]?.stallSeconds).to.equal(Number(String(stalls[0]).replace('> ', '')));
      expect(stallWithinBudget.judge(record).verdict).to.equal(verdict);
      expect(clientsResume.judge(record).verdict).to.equal(typeof stalls[0] === 'string' ? 'fail' : 'pass');
    });

  it('is also demanded of an older record, whose window has only a part of the stall', () => {
    const { windows } = recordOf(operations(during([10, 14])));
    const record = { ...recordOf(operations(during([10, 14], [16, 20]))), windows };
    expect(stallWithinBudget.judge(record).message).to.contain('stalled for 10.0 s');
  });

  it('is not doubted for a service that was always slow, but the interval is', () => {
    const slow = Array.from({ length: 77 }, (_, n) => 1300 * n).map((ms) => ({
      dueMs: ms,
      startMs: ms,
      endMs: ms + 1200,
      error: null,
    }));
    const record = recordOf(slow);
    const windows = record.windows.map((window) => ({ ...window, startMs: 30_000 }));
    expect(clientsResume.judge(record).verdict).to.equal('pass');
    expect(measurementSound.judge({ ...record, windows }).message).to.contain(
      'too slow for this write interval',
    );
  });

  it('takes longer to confirm after a second outage', () => {
    const confirmedAfterSeconds = (fails: Pattern): number => {
      const recovery = newRecovery(100);
      const unconfirmed = operations(fails).filter((sample) => {
        noteOperation(recovery, sample);
        return !hasRecovered(recovery);
      });
      return ((unconfirmed.at(-1)?.endMs ?? 0) + 100) / 1000;
    };
    expect(confirmedAfterSeconds(during([10, 14]))).to.equal(24.5);
    expect(confirmedAfterSeconds(during([10, 14], [20.1, 23]))).to.equal(35.5);
  });

  it("is demanded of the user's client that may fail, unless it always did", () => {
    const verdictOf = (fails: Pattern) => {
      const samples = columns(operations(fails), 100);
      const own = {
        kind: 'own' as const,
        client: 'web1',
        samples,
        failures: [],
        isBack: true,
        stoppedMs: 100_000,
      };
      const options = { mayFail: true, problems: [], extraFacts: [] };
      const record = { ...recordOf(operations(never)), applications: [own] };
      return judgeCalls('your client', [own], record, options).verdict;
    };
    const patterns = [
      during([10, 14]),
      during([10, 14], [15, 19]),
      from10((n) => n % 8 < 7),
      (n: number) => n % 8 === 7,
    ];
    expect(patterns.map(verdictOf)).to.deep.equal(['pass', 'fail', 'fail', 'pass']);
  });
});
