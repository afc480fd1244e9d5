import { expect } from 'chai';
import { retriesOf } from '../../../lab/explain/client-retries.ts';
import type { Window } from '../../../lab/results/record.ts';
import type { TimelineEvent } from '../../../lab/results/events/timeline.ts';
import { retriesIn } from '../../../lab/advice/estimated-stall.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { eventAt, phasesIn } from '../../fixtures/one-stall.ts';

const stall = { seconds: 30, startMs: 10_000, endMs: 40_000, open: false };
const seen = (kind: TimelineEvent['kind'], ...secondsIn: number[]): TimelineEvent[] =>
  secondsIn.map((second) => ({
    atMs: 10_000 + second * 1000,
    uncertaintyMs: 0,
    source: 'fabric',
    node: 'sv01',
    kind,
    text: kind,
  }));
const told = (events: TimelineEvent[], serviceMs: number | null = null): string | undefined =>
  retriesOf('sv01', stall, serviceMs, events)?.text;

describe('the retries of a client', () => {
  it('show a back-off that doubles, and how long the service had to wait for the next one', () => {
    const events = seen('retransmission', 0.2, 0.6, 1.4, 3, 6.2, 12.6, 25.4);
    expect(retriesOf('sv01', stall, 28_100, events)).to.deep.equal({
      atMs: 35_400,
      uncertaintyMs: 0,
      source: 'fabric',
      node: 'sv01',
      kind: 'client-tries',
      text:
        'sv01 retried 0.2, 0.6, 1.4, 3.0, 6.2, 12.6 and 25.4 s into its stall, each pause about twice as long as the previous one; ' +
        'the service was back after 18.1 s, and the next retry came 7.3 s later, 12.8 s after the previous one',
    });
  });

  const fins = (port: number, ...secondsIn: number[]) =>
    seen('connection-closed', ...secondsIn).map((each) => ({
      ...each,
      text: `192.0.2.11:${port} -> 192.0.2.20:2049 ACK+FIN, 236 bytes`,
    }));

  it('include a FIN that the client repeats, also after the service is back', () => {
    expect(told([...seen('retransmission', 0.2), ...fins(916, 1, 2, 20, 29)], 20_000)).to.equal(
      'sv01 retried 0.2, 2.0, 20.0 and 29.0 s into its stall',
    );
  });

  it('do not include the first FIN of a connection, even if an earlier one had the same port', () => {
    expect(told([...fins(916, 1), ...fins(917, 2)])).to.equal(undefined);
    const syn = fins(916, 5).map((each) => ({ ...each, kind: 'connection-attempt' as const }));
    expect(told([...fins(916, 1), ...syn, ...fins(916, 9)])).to.equal('sv01 retried 5.0 s into its stall');
  });

  it('include a repeated FIN although the client used another connection in between', () => {
    expect(told([...fins(916, 1), ...fins(917, 2), ...fins(916, 9)])).to.equal(
      'sv01 retried 9.0 s into its stall',
    );
  });

  it('are the same for the estimates of a report', () => {
    const window = { stalls: [{ ...stall, client: 'sv01' }], worst: 'sv01' } as Window;
    expect(retriesIn(window, [...seen('retransmission', 0.5), ...fins(916, 1, 2, 20)])).to.deep.equal([
      0.5, 2, 20,
    ]);
  });

  it('show a client that asks for connections at a steady pace', () => {
    expect(told(seen('connection-attempt', 3, 6.1, 9, 12.1))).to.equal(
      'sv01 retried 3.0, 6.1, 9.0 and 12.1 s into its stall, every 3.1 s',
    );
  });

  it('show a client that kept silent until its patience was over', () => {
    const events = [...seen('request-unanswered', 29.9), ...seen('connection-attempt', 29.95)];
    expect(told(events, 15_000)).to.equal(
      'sv01 retried 29.9 s into its stall; the service was back after 5.0 s, and the next retry came 24.9 s later, 29.9 s after the stall began',
    );
  });

  it('show a back-off that began anew with a new connection', () => {
    expect(told(seen('retransmission', 0.2, 0.7, 1.5, 3.3, 6.9, 12.3, 13.3))).to.equal(
      'sv01 retried 0.2, 0.7, 1.5, 3.3, 6.9, 12.3 and 13.3 s into its stall, with pauses that first doubled, up to 3.6 s',
    );
  });

  it('do not say that the service was back if the next retry failed', () => {
    expect(told(seen('retransmission', 1, 2, 9, 11), 15_000)).to.equal(
      'sv01 retried 1.0, 2.0, 9.0 and 11.0 s into its stall',
    );
  });

  it('claim no rhythm where there is none', () => {
    expect(told(seen('retransmission', 1, 2, 9, 11))).to.equal(
      'sv01 retried 1.0, 2.0, 9.0 and 11.0 s into its stall',
    );
  });

  it('are counted where there are many', () => {
    const events = seen('connection-attempt', ...Array.from({ length: 20 }, (_, i) => i + 1));
    expect(told(events)).to.match(
      /^sv01 retried 20 times; the last 12 retries came 9\.0, 10\.0, .* and 20\.0 s into its stall, every 1\.0 s$/,
    );
  });

  it('are those of this client in this stall, and of segments of one try the first', () => {
    const other = seen('retransmission', 5).map((event) => ({ ...event, node: 'sv02' }));
    const events = [...seen('retransmission', -1, 31, 2, 2.05), ...seen('connection-accepted', 4), ...other];
    expect(told(events)).to.equal('sv01 retried 2.0 s into its stall');
  });

  it('are not told where none were seen, or the stall was no outage', () => {
    expect(told([])).to.equal(undefined);
    const short = { ...stall, seconds: 0.9, endMs: 10_900 };
    expect(retriesOf('sv01', short, null, seen('retransmission', 0.2))).to.equal(undefined);
  });

  it('say nothing of a service whose return was not seen, or that no try came after', () => {
    const events = seen('retransmission', 2);
    expect(told(events, 20_000)).to.equal('sv01 retried 2.0 s into its stall');
    expect(told(events, 10_000)).to.equal('sv01 retried 2.0 s into its stall');
  });
});

describe('the phase reconnect', () => {
  const evidenceAfter = (...events: TimelineEvent[]): string | undefined =>
    phasesIn({
      startMs: 0,
      endMs: 14_000,
      events: [eventAt(9500, 'promoted', 'nfs02'), ...events, ...seen('retransmission', 3.9)],
      stack: { phases: ({ to }) => [phase('promote', { on: to }), phase('serve', { on: to })] },
    }).at(-1)?.evidence;

  it('is explained by the retries of the client, and by the return of the service', () => {
    expect(evidenceAfter(eventAt(10_000, 'serving', 'nfs02'))).to.contain(
      'retried 13.9 s into its stall; the service was back after 10.0 s',
    );
  });

  it('does not mention the return of the service if its time is unknown', () => {
    expect(evidenceAfter())
      .to.contain('retried 13.9 s into its stall')
      .and.not.contain('the service was back');
  });
});
