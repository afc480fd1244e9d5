import { expect } from 'chai';
import { stallsOutside } from '../../../../lab/results/clients/stalls-outside-windows.ts';
import {
  recordWithOpenStall,
  recordWithStallBeyond,
  recordWithStallOutside,
} from '../../../fixtures/bad-records.ts';
import { exampleRecord } from '../../../fixtures/record.ts';

describe('stalls outside of the windows', () => {
  it('are none where each ended in a window', () => {
    expect(stallsOutside(exampleRecord())).to.deep.equal([]);
  });

  it('are those between windows and behind them, of each client, the longest first', () => {
    const found = stallsOutside(recordWithStallOutside());
    expect(found.map(({ client, seconds, open, window }) => [client, seconds, open, window])).to.deep.equal([
      ['sv01', 12.046, false, null],
      ['sv02', 11.99, false, null],
    ]);
  });

  it('name the window that was closed before they were over', () => {
    const found = stallsOutside(recordWithStallBeyond());
    expect(found.map(({ client, seconds, window }) => [client, seconds, window])).to.deep.equal([
      ['sv02', 28.412, 'failover'],
      ['sv01', 28.309, 'failover'],
    ]);
  });

  it('count before the first window only if a fault came first', () => {
    const record = exampleRecord();
    record.windows = record.windows.filter(({ name }) => name === 'failback');
    expect(stallsOutside(record).map(({ client }) => client)).to.have.members(['sv01', 'sv02']);
    expect(stallsOutside({ ...record, events: [] })).to.deep.equal([]);
  });

  it('are not what clients hardly notice', () => {
    const record = exampleRecord();
    const brief = record.clients.map((client) => ({
      ...client,
      samples: {
        intervalMs: 100,
        dueMs: [0, 6000, 11_100],
        startMs: [0, 6000, 11_100],
        endMs: [1, 60_000, 65_100],
        error: [null, null, null],
      },
    }));
    const [window] = record.windows;
    if (window === undefined) throw new Error('no window');
    expect(
      stallsOutside({ ...record, clients: brief, windows: [{ ...window, startMs: 5000, endMs: 60_000 }] }),
    ).to.deep.equal([]);
  });

  it('count from --max-stall if that is below 5 s', () => {
    const found = (limit: number, stallMs: number) => {
      const record = exampleRecord();
      const budget = { seconds: limit, terms: [{ name: 'max-stall', seconds: limit, from: '' }] };
      const times = [2000, 2100 + stallMs];
      const samples = { intervalMs: 100, dueMs: times, startMs: times, endMs: times, error: [null, null] };
      return stallsOutside({
        ...record,
        clients: record.clients.map((client) => ({ ...client, samples })),
        windows: record.windows.map((window) => ({ ...window, startMs: 0, endMs: 1000, budget })),
      }).map(({ seconds }) => seconds);
    };
    expect([found(3, 4000), found(4, 4000), found(30, 6000)]).to.deep.equal([[4, 4], [], [6, 6]]);
  });

  it('reach to the last operation of a client that only fails', () => {
    const record = recordWithStallOutside();
    const clients = record.clients.map((client) => ({
      ...client,
      samples: {
        ...client.samples,
        error: client.samples.endMs.map((endMs) => (endMs > 100_000 ? 'EIO' : null)),
      },
    }));
    const [first] = stallsOutside({ ...record, clients });
    expect(first?.open).to.equal(true);
    const own = clients.find(({ name }) => name === first?.client);
    expect(first?.endMs).to.equal(Math.max(...(own?.samples.endMs ?? [])));
  });

  it('belong to the window that measured them if they never end, so that they do not count twice', () => {
    expect(stallsOutside(recordWithOpenStall()).map(({ window }) => window)).to.deep.equal([
      'failover',
      'failover',
    ]);
  });
});
