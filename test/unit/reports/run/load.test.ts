import { expect } from 'chai';
import { renderHtml } from '../../../../reports/run/html.ts';
import { loadSentences } from '../../../../reports/run/load.ts';
import { renderTerminal } from '../../../../reports/run/terminal.ts';
import { verdictSentence } from '../../../../reports/run/verdict.ts';
import { application } from '../../../fixtures/applications.ts';
import { exampleRecord } from '../../../fixtures/record.ts';

const usual = exampleRecord();
const load = application([1, 2, 3, 4, 5.05, 14, 15, 20, 22, 24], { kind: 'stream', bytes: 100 * 1024 });
const windows = usual.windows.slice(0, 1).map((each) => ({ ...each, startMs: 4500, endMs: 14_500 }));
const faults = usual.faults.map((each) => ({ ...each, injectedMs: 5000 }));
const record = exampleRecord({ windows, faults, applications: [load] });
const midWrite = 'The load was writing on sv01 when the first fault was injected.';

describe('the load in the report of a run', () => {
  for (const verdict of ['pass', 'fail'] as const)
    it(`is a table in the terminal (${verdict})`, () => {
      expect(renderTerminal({ ...record, verdict }, { colour: false, width: 80 })).to.contain(
        [
          'load         before  failover  afterwards',
          'total KiB/s     100        20          33',
          midWrite,
        ].join('\n'),
      );
    });

  it('is a table on the page', () => {
    const text = renderHtml(record).replace(/(?:<[^>]*>|\s)+/g, ' ');
    expect(text).to.contain(`Load before failover afterwards Total KiB/s 100 20 33 ${midWrite}`);
  });

  it('is told in sentences where there are no tables', () => {
    expect(verdictSentence(record)).to.contain(
      `Together, the clients wrote 100 KiB/s before, 20 KiB/s during “failover” and 33 KiB/s afterwards. ${midWrite}`,
    );
  });

  it('says so if the fault hit no write', () => {
    const later = faults.map((each) => ({ ...each, injectedMs: 17_000 }));
    expect(loadSentences({ ...record, faults: later })).to.include(
      'The load was not writing when the first fault was injected.',
    );
  });

  it('has no figures without a load, or if the load did not run to the end', () => {
    expect(loadSentences(usual)).to.deep.equal([]);
    expect(loadSentences({ ...record, applications: [{ ...load, kind: 'own' }] })).to.deep.equal([]);
    expect(loadSentences({ ...record, applications: [{ ...load, isBack: undefined }] })).to.deep.equal([]);
  });
});
