import { expect } from 'chai';
import { summariseRepeats } from '../../../../reports/repeats/repeats.ts';
import { runsSentence, stallText } from '../../../../reports/runs/listed-run.ts';
import { sweepOf } from '../../../../reports/sweep/sweep.ts';
import { recordWithSecondService, recordWithStallOutside } from '../../../fixtures/bad-records.ts';

describe('reports of several runs', () => {
  it('show the stall of a second service', () => {
    const record = recordWithSecondService(40);
    expect(stallText(record)).to.equal('40.0 s in failover (web)');
    expect(runsSentence([{ record, page: '' }], 0)).to.include('Writes stall for up to 40.0 s');
    expect(summariseRepeats([record])[0]?.windows[2]?.stallSeconds?.worst).to.equal(40);
    expect(sweepOf([record]).windows).to.deep.equal([
      'failover',
      'failback',
      'failover (web)',
      'failback (web)',
    ]);
  });

  it('show a stall that no window measured', () => {
    const record = recordWithStallOutside();
    const windows = record.windows.map((each) => ({ ...each, stallSeconds: 2 }));
    expect(stallText({ ...record, windows })).to.equal('12.0 s outside the windows');
  });
});
