import { expect } from 'chai';
import { faultsProven } from '../../../../lab/checks/faults-proven.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { judgeRun } from '../../../../lab/run/record/judge-run.ts';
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
