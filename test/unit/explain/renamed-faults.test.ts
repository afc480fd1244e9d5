import { readdirSync } from 'node:fs';
import { expect } from 'chai';
import { judgedAgain } from '../../../lab/cli/results/records.ts';
import { lossCauseOf } from '../../../lab/explain/harms/lost-writes.ts';
import type { RunRecord } from '../../../lab/results/record.ts';
import { verdictSentence } from '../../../reports/run/verdict.ts';
import { galleryRun } from '../../fixtures/gallery.ts';

const names = readdirSync(new URL('../../fixtures/gallery/', import.meta.url))
  .filter((file) => file.endsWith('.json.gz'))
  .map((file) => file.replace('.json.gz', ''));

const prefix = 'own-';

function withFaults(record: RunRecord, change: 'renamed' | 'without effects'): RunRecord {
  const nameOf = (name = ''): string => `${prefix}${name}`;
  const lost = change === 'without effects' ? { effects: undefined } : {};
  const faults = record.faults.map((fault) => ({ ...fault, ...lost, name: nameOf(fault.name) }));
  const events = record.events.map((event) =>
    event.kind.startsWith('fault-') && event.subject !== undefined
      ? { ...event, ...lost, subject: nameOf(event.subject) }
      : event,
  );
  return judgedAgain({ ...record, faults, events });
}

function conclusionsOf(record: RunRecord) {
  return {
    verdict: record.verdict,
    checks: record.checks.map(({ name, verdict }) => `${name}: ${verdict}`),
    phases: record.windows.map(({ phases }) => phases),
    loss: lossCauseOf(record)?.id,
    summary: verdictSentence(record).replaceAll(prefix, ''),
  };
}

describe('real runs whose faults have other names', () => {
  for (const name of names)
    it(`${name} keeps its verdicts and causes`, () => {
      const record = galleryRun(name);
      expect(conclusionsOf(withFaults(record, 'renamed'))).to.deep.equal(conclusionsOf(record));
    });

  it('are judged by their effects: a full disk that does not say so fails', () => {
    const record = galleryRun('full-disk');
    expect(record.verdict).to.equal('pass');
    expect(withFaults(record, 'without effects').verdict).to.equal('fail');
  });
});
