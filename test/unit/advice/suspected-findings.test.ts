import { expect } from 'chai';
import { suspectedFindings } from '../../../lab/advice/suspected-findings.ts';
import type { RunRecord } from '../../../lab/results/record.ts';
import { galleryRun } from '../../fixtures/gallery.ts';

function withFindings(record: RunRecord, ...findings: { id: string; about?: string[] }[]): RunRecord {
  const rest = { file: 'crm.txt', line: 3, message: 'It is wrong.', remedy: 'Change it.' };
  const twin = record.twin && { ...record.twin, findings: findings.map((each) => ({ ...rest, ...each })) };
  return { ...record, twin };
}

const idsOf = (record: RunRecord) => suspectedFindings(record).map(({ id }) => id);

describe('the suspects among the findings of the audit', () => {
  it('are those about the resource that has failed', () => {
    const record = withFindings(
      galleryRun('inspected-other-uid'),
      { id: 'waits-for-lease', about: ['fs'] },
      { id: 'not-tied-to-data', about: ['db'] },
      { id: 'one-link' },
    );
    expect(idsOf(record)).to.deep.equal(['not-tied-to-data']);
    expect(idsOf({ ...record, verdict: 'pass' })).to.deep.equal([]);
  });

  it('are those about locks, if a lock is lost for no known reason', () => {
    const record = galleryRun('change-by-hand');
    expect(idsOf(record)).to.deep.equal(['server-scope']);
    expect(idsOf({ ...record, locks: null })).to.deep.equal([]);
  });
});
