import { expect } from 'chai';
import { type RunRecord } from '../../../../lab/results/record.ts';
import { noNfsLock } from '../../../../lab/run/writers/nfs-lock.ts';
import { shownVerdict, verdictSentence } from '../../../../reports/run/verdict.ts';
import { keptRecord, parseRecord } from '../../../fixtures/kept-records.ts';
import { galleryRun } from '../../../fixtures/gallery.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { columns, openLoopSamples } from '../../../fixtures/samples.ts';
import { withClients, withFinal } from '../../checks/check-cases.ts';

describe('the summary of a run', () => {
  it('gives the longest stall, even if it lies between the windows and is short enough to pass', () => {
    const summaryWith = (...outages: { fromMs: number; stallSeconds: number }[]) => {
      const samples = columns(openLoopSamples({ seed: 1, intervalMs: 100, untilMs: 151_500, outages }), 100);
      return verdictSentence(withClients(() => ({ samples })));
    };
    expect(summaryWith()).to.contain('Writes stall for less than a second.');
    expect(summaryWith({ fromMs: 70_000, stallSeconds: 4 })).to.match(/^Writes stall for (?:up to )?4\.0 s/);
  });

  it('says that the locks of an additional NFS service were not tested', () => {
    const summaryWith = (workload: string) =>
      verdictSentence({ ...withClients(() => ({ workload })), locks: noNfsLock });
    expect(summaryWith('nfs-append')).to.contain('File locks were not tested');
    expect(summaryWith('http-put')).not.to.contain('locks');
  });

  it('does not claim that nothing was lost if nothing was read back', () => {
    const record = exampleRecord();
    const clients = record.clients.map((client) => ({ ...client, lost: null, damaged: null, readBacks: [] }));
    expect(verdictSentence(record)).to.contain('No data was lost');
    expect(verdictSentence({ ...record, clients })).not.to.contain('lost');
  });

  it('mentions a ban that has not expired yet, although the run passes', () => {
    const health = [{ what: 'no lasting ban', ok: true, found: '', problem: 'fs is banned for 60 s' }];
    expect(verdictSentence(withFinal({ health }))).to.contain(' fs is banned for 60 s.');
  });

  it('names asynchronous replication for writes that a crash has lost, and otherwise says that it does not know', () => {
    const record = galleryRun('protocol-a');
    expect(verdictSentence(record)).to.contain(
      'lost, because DRBD acknowledges writes before its peer has them, with drbd.protocol=A',
    );
    for (const other of [{ settings: { 'drbd.protocol': 'C' } }, { faults: [] }])
      expect(verdictSentence({ ...record, ...other })).to.contain('lost; lab does not know why.');
  });

  const unread = {
    atMs: 9,
    uncertaintyMs: 0,
    source: 'lab' as const,
    kind: 'replica-not-read' as const,
    text: 'the replica of nfs02 could not be read: mount: bad superblock',
  };
  for (const [record, first] of [
    [
      withClients(() => ({ lost: null, damaged: null, readBacks: [] })),
      'The data was not checked: the writes of sv01 and sv02 could not be read back.',
    ],
    [
      exampleRecord({ events: [unread] }),
      'The data was not fully checked: the replica of nfs02 could not be read.',
    ],
    [
      withClients(({ name, readBacks }) => ({
        readBacks: readBacks.slice(0, 1).map((each) => ({ ...each, reader: `client ${name}` })),
      })),
      'The data was not fully checked: no other client or replica read the 1515 acknowledged writes of sv01.',
    ],
    [
      exampleRecord({
        twin: {
          path: '.',
          writes: false,
          standIns: [],
          lines: {},
          timers: [],
          statements: [],
          definitions: {},
        },
      }),
      'These clients only send requests; no data was checked.',
    ],
  ] as [RunRecord, string][])
    it(`begins with: ${first}`, () => {
      expect(verdictSentence(record).slice(0, first.length)).to.equal(first);
      expect(verdictSentence(record)).not.to.contain('No data was lost');
    });

  it('says of an older run on NFS that small losses could not be seen', () => {
    const sentence = verdictSentence(parseRecord(keptRecord('schema-7-hard-halt'), 'here'));
    expect(sentence).to.contain('may have missed small losses (up to 31 writes per client)');
    expect(sentence).not.to.contain('No data was lost');
  });

  it('does not deny acknowledged writes in a run without a window', () => {
    expect(verdictSentence(exampleRecord({ windows: [], stallSeconds: null }))).to.match(
      /^No stall was measured\./,
    );
  });

  it('is unknown for a broken run, whatever its record says', () => {
    expect(shownVerdict(exampleRecord({ verdict: 'pass', broken: 'the fabric died' }))).to.equal('unknown');
    expect(shownVerdict(exampleRecord({ verdict: 'fail' }))).to.equal('fail');
  });
});
