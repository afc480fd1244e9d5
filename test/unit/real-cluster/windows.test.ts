import { expect } from 'chai';
import type { WriterData } from '../../../lab/probe.ts';
import { takeoversOf, heldRolesOf } from '../../../lab/real-cluster/record/takeovers.ts';
import { measuredPeriod, windowsOf } from '../../../lab/real-cluster/record/windows.ts';
import type { TimelineEvent } from '../../../lab/results/events/timeline.ts';
import type { SeenTakeover } from '../../../lab/results/measurement.ts';
import { holderCautions } from '../../../lab/real-cluster/record/cautions.ts';

/** A client that writes every 100 ms for some time, except during these outages (in seconds). */
function writerFor(seconds: number, client: string, outages: [number, number][]): WriterData {
  const samples = Array.from({ length: 10 * seconds }, (_, n) => 100 * n)
    .filter((ms) => outages.every(([from, to]) => ms < 1000 * from || ms >= 1000 * to))
    .map((ms) => ({ dueMs: ms, startMs: ms, endMs: ms, error: null }));
  return { client, intervalMs: 100, samples, ledger: [], path: '' };
}

const writer = (client: string, ...outages: [number, number][]): WriterData =>
  writerFor(100, client, outages);

function windows(data: WriterData[], takeovers: SeenTakeover[] = [], stoppedMs = 100_400) {
  return windowsOf(data, measuredPeriod(data, 2000, stoppedMs), takeovers, undefined).map(
    ({ name, stalls }) => [name, ...stalls.map(({ seconds, open }) => (open ? `> ${seconds}` : seconds))],
  );
}

describe('the windows of a measurement', () => {
  it('are one without an outage, and a write in flight at the end is no stall', () => {
    expect(windows([writer('a')])).to.deep.equal([['stall', 0]]);
  });

  it('are not called a failover unless one was seen, and give a hiccup none of its own', () => {
    const data = [writer('a', [5, 7], [20, 32], [60, 70]), writer('b', [21, 35])];
    expect(windows(data)).to.deep.equal([
      ['stall', 12, 14],
      ['stall 2', 10, 0],
    ]);
  });

  it("have the names of a lab's windows if the servers took over", () => {
    const takeovers = [
      { from: 'x', to: 'y', atMs: 30_000 },
      { from: 'y', to: 'x', atMs: 61_000 },
    ];
    expect(windows([writer('a', [20, 32], [60, 63])], takeovers)).to.deep.equal([
      ['failover', 12],
      ['failback', 3],
    ]);
  });

  it('leave a stall open that lasts to the end', () => {
    expect(windows([writer('a', [20, 200]), writer('b')])).to.deep.equal([['stall', '> 79.9', 0]]);
  });

  it('keep the longest outages apart, however many there are', () => {
    const outages = Array.from({ length: 9 }, (_, n): [number, number] => [20 * n + 5, 20 * n + 11 + n / 10]);
    expect(windows([writerFor(200, 'a', outages)], [], 200_400).map(([, seconds]) => seconds)).to.deep.equal([
      6.3, 6.4, 6.5, 6.6, 6.7, 6.8,
    ]);
  });
});

describe('the takeovers of a measurement', () => {
  const event = (seconds: number, node: string, kind: TimelineEvent['kind']): TimelineEvent => ({
    atMs: 1000 * seconds,
    uncertaintyMs: 0,
    source: 'kernel',
    node,
    kind,
    subject: kind.startsWith('contact') ? node : '192.0.2.100',
    text: '',
  });
  /** The clients write at these times, and have an outage between them unless `outages` says otherwise. */
  const takeovers = (
    acknowledgedSeconds: number[],
    events: TimelineEvent[],
    outages = [{ startMs: 5000, endMs: 20_000 }],
  ) => {
    const { exclusive } = heldRolesOf([event(0, 'x', 'address-added'), ...events], 2000, 100_000);
    const acknowledgedMs = acknowledgedSeconds.map((seconds) => 1000 * seconds);
    return takeoversOf(exclusive, { beganMs: 2000, acknowledgedMs, outages, events });
  };
  const silent = event(5, 'x', 'contact-lost');
  const arrives = event(15, 'y', 'address-added');
  const move = { from: 'x', to: 'y', atMs: 15_000 };

  it('follow the address from a server that has fallen silent', () => {
    expect(takeovers([1, 20], [silent, arrives])).to.deep.equal({ seen: [move], doubtful: [] });
  });

  it('are doubtful if lab has only lost sight of a server, and no client has noticed', () => {
    expect(takeovers([1, 20], [silent, arrives], [])).to.deep.equal({ seen: [], doubtful: [move] });
    expect(holderCautions([], [move]).join()).to.contain('Both may have been active');
    expect(takeovers([1, 20], [event(15, 'x', 'address-removed'), arrives], []).seen).to.deep.equal([move]);
  });

  it('leave out an attempt that served nobody', () => {
    expect(takeovers([1], [silent, arrives, event(18, 'y', 'address-removed')]).seen).to.deep.equal([]);
  });

  it('leave out a server that lab only reaches again', () => {
    expect(takeovers([1, 20], [silent, event(15, 'x', 'address-added')]).seen).to.deep.equal([]);
  });

  it('do not follow an address that two servers have from the start, but say so', () => {
    const { exclusive, shared } = heldRolesOf(
      [event(0, 'x', 'address-added'), event(1, 'y', 'address-added')],
      2000,
      9000,
    );
    expect(exclusive).to.deep.equal([]);
    expect(holderCautions(shared, []).join()).to.contain('x and y both held 192.0.2.100');
  });
});
