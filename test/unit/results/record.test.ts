import { expect } from 'chai';
import { migratePhase } from '../../../lab/store/migrations/older-details.ts';
import { withGuessedFacts } from '../../../lab/store/migrations/older-facts.ts';
import { recordSchema } from '../../../lab/results/record.ts';
import { parseRecord } from '../../fixtures/kept-records.ts';
import { recordOfSchema1, recordOfSchema2 } from '../../fixtures/old-record.ts';
import { exampleRecord } from '../../fixtures/record.ts';

describe('a record that is read', () => {
  const example = exampleRecord({ lab: null, locks: null, unseenLoss: 31 });
  const events = example.events.map((each) =>
    each.kind.match(/^fault-(?:injected|healed)/) ? { ...each, subject: example.faults[0]?.name } : each,
  );
  const windows = example.windows.map((window) => ({ ...window, phases: window.phases.map(migratePhase) }));
  const migrated = withGuessedFacts({
    ...example,
    events,
    windows,
    phases: windows[0]?.phases ?? [],
  });

  it('comes back as it was written', () => {
    const record = exampleRecord();
    expect(parseRecord(JSON.stringify(record), 'here')).to.deep.equal(record);
  });

  it('of schema 1 is the same run, with null for what was not recorded then', () => {
    const read = parseRecord(JSON.stringify(recordOfSchema1()), 'here');
    expect(read).to.deep.equal(migrated);
    expect([read.schema, read.blow, read.load]).to.deep.equal([recordSchema, null, null]);
    expect(read.windows.map((window) => window.prediction)).to.deep.equal([null, null]);
  });

  it('of schema 2 is the same run, of which nobody knows what became of locks', () => {
    expect(parseRecord(JSON.stringify(recordOfSchema2()), 'here')).to.deep.equal(migrated);
  });

  it('of schema 9 gets the fields that it had only in sentences', () => {
    const event = (kind: string, text: string) => ({ atMs: 1, uncertaintyMs: 0, source: 'lab', kind, text });
    const old = {
      ...exampleRecord(),
      schema: 9,
      settings: { 'smb.mount': 'hard' },
      checks: [{ name: 'service Samba', verdict: 'pass', message: '' }],
      events: [
        event('step', 'wait for the cluster to come to rest'),
        event('fenced', 'a fenced b (off)'),
        event('order', 'a may not be the promoted one: crm_resource --ban'),
      ],
    };
    const { events, checks, clients, phases } = parseRecord(JSON.stringify(old), 'here');
    expect(events.map(({ shows, action, title }) => shows ?? action ?? title)).to.deep.equal([
      'rest',
      'off',
      'the operator moves the service away from a',
    ]);
    expect([checks[0]?.service, clients[0]?.workload, phases[0]?.setting]).to.deep.equal([
      'Samba',
      'smb-append',
      'deadtime',
    ]);
  });

  it('of schema 7 may have hidden lost writes only if its clients wrote to NFS', () => {
    const read = (outcome: string) => {
      const record = exampleRecord();
      return parseRecord(
        JSON.stringify({ ...record, schema: 7, locks: { ...record.locks, outcome } }),
        'here',
      );
    };
    expect(['kept', 'local', 'unknown', 'none'].map((each) => read(each).unseenLoss)).to.deep.equal([
      31,
      31,
      31,
      undefined,
    ]);
  });

  it('of schema 1 is refused where it does not fit schema 1 either', () => {
    const broken = { ...recordOfSchema1(), stallSeconds: 'long' };
    expect(() => parseRecord(JSON.stringify(broken), 'here')).to.throw(
      /here: not a valid record[^]*stallSeconds/,
    );
    expect(() => parseRecord(JSON.stringify({ schema: 1 }), 'here')).to.throw(/not a valid record/);
  });

  it('of this schema is refused without a field of this schema', () => {
    const { blow: _blow, ...rest } = exampleRecord();
    expect(() => parseRecord(JSON.stringify(rest), 'here')).to.throw(/blow/);
  });

  it('of a newer schema is refused, and the versions are told', () => {
    const newer = { ...exampleRecord(), schema: recordSchema + 1 };
    expect(() => parseRecord(JSON.stringify(newer), 'here')).to.throw(
      `schema ${recordSchema + 1} is newer than this version of lab supports (${recordSchema})`,
    );
  });
});
