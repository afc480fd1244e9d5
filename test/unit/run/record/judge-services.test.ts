import { expect } from 'chai';
import { stallWhenOwed } from '../../../../lab/checks/stall-when-owed.ts';
import { stallWithinBudget } from '../../../../lab/checks/stall-within-budget.ts';
import { judgeRun } from '../../../../lab/run/record/judge-run.ts';
import { galleryRun } from '../../../fixtures/gallery.ts';
import { exampleRecord } from '../../../fixtures/record.ts';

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

  for (const check of [stallWithinBudget, stallWhenOwed])
    it(`fails ${check.name} only for the service whose last write never returns`, () => {
      const record = galleryRun('late-hang');
      const budget = { seconds: 10, terms: [{ name: 'max-stall', seconds: 10, from: '' }] };
      const clients = record.clients.map((each) => ({ ...each, service: each.name }));
      const windows = record.windows.map((each) => ({ ...each, budget }));
      const events = record.events.filter(({ kind, node }) => kind !== 'write-hangs' || node === 'sv02');
      const { checks } = judgeRun({ ...record, clients, windows, events }, [check]);
      const failed = checks.filter(({ verdict }) => verdict !== 'pass');
      expect(failed.map(({ name }) => name)).to.deep.equal([check.name, 'service sv02']);
      expect(failed[1]?.message).to.equal(`sv02: longest stall 16.9 s, 0 writes lost; see ${check.name}`);
    });
});
