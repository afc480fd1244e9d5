import { expect } from 'chai';
import { faultsProven } from '../../../../lab/checks/faults-proven.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import { judgeAfterFailedCommand, judgeRun } from '../../../../lab/run/record/judge-run.ts';
import { afterMove } from '../../../fixtures/inspected-run.ts';
import { exampleRecord } from '../../../fixtures/record.ts';

describe('a run whose own checks pass', () => {
  const record = exampleRecord();
  const problemsOf = (changes: Partial<RunRecord>) => {
    const judged = judgeRun({ ...record, ...changes }, [faultsProven]);
    expect(judgeRun(judged, undefined).checks).to.have.deep.members(judged.checks);
    return judged.checks.flatMap(({ name, verdict }) => (verdict === 'pass' ? [] : `${name} ${verdict}`));
  };

  it('is unknown if a wait ran out, so that steps were skipped', () => {
    const timeout = {
      atMs: 9,
      uncertaintyMs: 0,
      source: 'lab',
      kind: 'not-recovered',
      text: 'waited',
    } as const;
    expect(problemsOf({})).to.deep.equal([]);
    expect(problemsOf({ events: [timeout, ...record.events] })).to.deep.equal(['ran-to-end unknown']);
  });

  it('fails if a stall exceeds --max-stall', () => {
    const limitedTo = (seconds: number) => {
      const budget = { seconds, terms: [{ name: 'max-stall', seconds, from: '', phases: [] }] };
      return problemsOf({ windows: record.windows.map((each) => ({ ...each, budget })) });
    };
    expect([limitedTo(5), limitedTo(500)]).to.deep.equal([['stall-within-budget fail'], []]);
  });

  it('fails if a web server returns wrong data, but not if it refuses connections', () => {
    const withError = (name: string) =>
      problemsOf({
        clients: record.clients.map((each) => ({ ...each, workload: 'http-put', errors: { [name]: 2 } })),
      });
    expect([withError('EBADMSG'), withError('ECONNREFUSED')]).to.deep.equal([
      ['no-failed-operation fail'],
      [],
    ]);
  });
});

describe('a run with an outage that a failed command has ended after 60 s', () => {
  type Happened = [seconds: number, kind: TimelineEvent['kind']];
  const error = 'nfs01 did not go down';

  function outcomeOf(happened: Happened[], inspectedSeconds?: number) {
    const events = [...happened, [60, 'not-recovered'] satisfies Happened].map(
      ([seconds, kind]): TimelineEvent => ({
        atMs: 1000 * seconds,
        uncertaintyMs: 0,
        source: 'lab',
        kind,
        text: kind,
      }),
    );
    const outages = inspectedSeconds === undefined ? [] : [afterMove({}, inspectedSeconds)];
    const facts = exampleRecord({ events, windows: [], inspections: { healthy: null, outages } });
    const outage = { name: 'served-when-owed', verdict: 'fail', message: 'nothing took over' } as const;
    const { verdict, broken } = judgeAfterFailedCommand(facts, [], [outage], error);
    return { verdict, broken };
  }

  for (const kind of ['fault-injected', 'fault-lifted'] as const)
    it(`fails if the outage was at rest while lab waited after ${kind}`, () => {
      expect(outcomeOf([[10, kind]], 30)).to.deep.equal({ verdict: 'fail', broken: null });
    });

  const injected: Happened = [10, 'fault-injected'];
  const doubtful: [when: string, happened: Happened[], inspectedSeconds: number | undefined][] = [
    ['the outage was never inspected', [injected], undefined],
    ['it was inspected before the fault', [injected], 5],
    ['it was inspected only after the end', [injected], 70],
    ['the fault had been healed', [injected, [20, 'fault-healed']], 30],
    ['a command of the operator came last', [injected, [20, 'order']], 30],
    ['no fault was injected', [], 30],
  ];
  for (const [when, happened, inspectedSeconds] of doubtful)
    it(`is broken if ${when}`, () => {
      expect(outcomeOf(happened, inspectedSeconds).broken).to.equal(error);
    });
});
