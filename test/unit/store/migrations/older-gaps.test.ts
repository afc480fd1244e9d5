import { expect } from 'chai';
import { noFailedOperation } from '../../../../lab/checks/no-failed-operation.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import { recordSchema, type RunRecord } from '../../../../lab/results/record.ts';
import { recordOf } from '../../../../lab/store/read-record.ts';
import { keptRecord, parseRecord } from '../../../fixtures/kept-records.ts';
import { exampleRecord } from '../../../fixtures/record.ts';

const kept = (name: Parameters<typeof keptRecord>[0]): RunRecord => parseRecord(keptRecord(name), name);

describe('what a record before version 20 did not observe', () => {
  it('is the kind of its writers, whose errors on NFS still fail the run', () => {
    const record = kept('schema-7-hard-halt');
    expect(record.clients.map(({ workload }) => workload)).to.deep.equal(['unknown', 'unknown']);
    const clients = record.clients.map((client) => ({ ...client, errors: { ETIMEDOUT: 1 } }));
    expect(noFailedOperation.judge({ ...record, clients }).verdict).to.equal('fail');
  });

  it('is not made up for a record of today, which is refused instead', () => {
    const record = exampleRecord();
    const clients = record.clients.map(({ workload: _workload, ...client }) => client);
    expect(recordOf({ ...record, clients, schema: 19 }, 'it').clients[0]?.workload).to.equal('unknown');
    expect(() => recordOf({ ...record, clients, schema: recordSchema }, 'it')).to.throw(/workload/);
  });

  it('leaves a record of version 19 as it was', () => {
    const stored = JSON.parse(keptRecord('schema-19-hard-halt')) as object;
    expect(kept('schema-19-hard-halt')).to.deep.equal({ ...stored, schema: recordSchema, kind: 'built' });
  });
});

describe('a server that did not answer an inspection before version 15', () => {
  const at = (
    seconds: number,
    event: Pick<TimelineEvent, 'kind'> & Partial<TimelineEvent>,
  ): TimelineEvent => ({
    atMs: 1000 * seconds,
    uncertaintyMs: 0,
    source: 'lab',
    node: 'nfs01',
    text: '',
    ...event,
  });
  const promoted = at(0, { kind: 'promoted', source: 'drbd' });
  const powerOff = at(5, { kind: 'fault-injected', subject: 'power-off' });
  const fenced = at(5, { kind: 'fenced', node: 'nfs02', subject: 'nfs01' });

  function isNotKnownAfter(...events: TimelineEvent[]): boolean {
    const inspections = { healthy: null, outages: [{ atMs: 30_000, machines: {}, proofs: [] }] };
    const old = { ...exampleRecord(), schema: 14, events: [promoted, ...events], inspections };
    return recordOf(old, 'it').inspections?.outages[0]?.notKnown.machines['nfs01'] !== undefined;
  }

  it('was not asked if it had lost its power', () => {
    expect(isNotKnownAfter(powerOff)).to.equal(false);
    expect(isNotKnownAfter(fenced)).to.equal(false);
  });

  it('is in an unknown state if it was only cut off, had come back, or went down later', () => {
    expect(isNotKnownAfter({ ...powerOff, subject: 'partition' })).to.equal(true);
    expect(isNotKnownAfter(fenced, at(20, { kind: 'demoted', source: 'drbd' }))).to.equal(true);
    expect(isNotKnownAfter({ ...powerOff, atMs: 40_000 })).to.equal(true);
  });
});
