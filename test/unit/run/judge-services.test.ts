import { expect } from 'chai';
import { stallWithinBudget } from '../../../lab/checks/stall-within-budget.ts';
import { judgeRun } from '../../../lab/run/judge-run.ts';
import { exampleRecord } from '../../fixtures/record.ts';

describe('a run with two services', () => {
  const verdicts = (budgetSeconds: number) => {
    const record = exampleRecord();
    const budget = { seconds: budgetSeconds, terms: [] };
    const clients = record.clients.map((each) => ({
      ...each,
      service: each.name === 'sv01' ? 'NFS' : 'Samba',
    }));
    const windows = record.windows.map((window) => ({
      ...window,
      stalls: window.stalls.map((each) => (each.client === 'sv02' ? { ...each, budget } : each)),
    }));
    const judged = judgeRun({ ...record, clients, windows }, [stallWithinBudget]);
    expect(judgeRun(judged, undefined).checks).to.deep.equal(judged.checks);
    const own = judged.checks.filter(({ name }) => name.startsWith('service '));
    return [judged.verdict, ...own.map(({ name, verdict }) => `${name}: ${verdict}`)];
  };

  it('has a verdict for each, and fails if the second one stalls for too long', () => {
    expect(verdicts(1000)).to.deep.equal(['pass', 'service NFS: pass', 'service Samba: pass']);
    expect(verdicts(1)).to.deep.equal(['fail', 'service NFS: pass', 'service Samba: fail']);
  });
});
