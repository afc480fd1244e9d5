import { expect } from 'chai';
import { timerThatEnded } from '../../../lab/explain/rules/client-timer.ts';
import type { TimelineEvent } from '../../../lab/results/events/timeline.ts';
import { stallIn } from '../../fixtures/one-stall.ts';
import { clientTimers, resetByServer } from '../../../lab/software/nfs/timers.ts';

const kinds = {
  again: 'retransmission',
  syn: 'connection-attempt',
  reset: 'connection-refused',
  ask: 'request-unanswered',
  fin: 'connection-closed',
  accept: 'connection-accepted',
} as const;
const anyTimer = 'timeo=600 of the mount, and TCP backoff';

/** The service is back after 11 s. @param segments as `again 6.6, reset 13.3` */
function timer(segments: string, governedBy = anyTimer, subject = 'sv01') {
  const events = segments.split(', ').map((each): TimelineEvent => {
    const [kind, seconds] = each.split(' ') as [keyof typeof kinds, string];
    return {
      atMs: 1000 * Number(seconds),
      uncertaintyMs: 0,
      source: 'fabric',
      kind: kinds[kind],
      node: subject,
      subject,
      text: kind,
    };
  });
  const expected = ({ [anyTimer]: 'timeo', [resetByServer]: 'reset' } as const)[
    governedBy as typeof anyTimer
  ];
  const step = { name: 'reconnect', ends: [], governedBy, timer: expected };
  const stall = stallIn({ startMs: 0, endMs: 61_000, events });
  return timerThatEnded(step, { fromMs: 11_000, toMs: 61_000 }, true, stall).setting;
}

describe('the timer that ended the wait of a client', () => {
  for (const [segments, expected] of [
    ['again 6.6, again 13.3, reset 13.301, syn 13.302', 'TCP backoff; see docs/guides/portblock.md'],
    ['syn 10, reset 10.01, syn 13', 'a fixed pause of 3 s'],
    ['syn 8, syn 9, syn 15', 'TCP backoff for a new connection'],
    ['again 6.6, syn 60', 'timeo=600 and retrans'],
    ['reset 60.08, syn 60.081', 'timeo=600: the request arrived, but got no answer'],
    ['ask 60, reset 60.001, syn 60.002', 'timeo=600: the request arrived, but got no answer'],
  ] as const)
    it(`is "${expected}" after ${segments}`, () => {
      expect(timer(segments)).to.include(expected);
    });

  it('is the back-off after a repeated FIN, without a promise that portblock would avoid it', () => {
    expect(timer('fin 7, fin 30, fin 60, reset 60.001, syn 60.002')).to.equal(clientTimers.backOff);
  });

  it('is the back-off, not timeo, if the client retransmitted data between its FINs', () => {
    expect(timer('fin 7, again 30, fin 60, reset 60.001, syn 60.002')).to.equal(clientTimers.backOff);
  });

  it('is the reset by portblock only if that came before the next retransmission', () => {
    expect(timer('again 6.6, reset 11.1, syn 11.101', resetByServer)).to.equal(resetByServer);
    expect(timer('again 13.3, reset 13.301, syn 13.302', resetByServer)).to.equal(
      'TCP backoff; portblock did not reset this connection',
    );
  });

  it('is not timeo before that has passed, nor the back-off after a connection that was accepted', () => {
    for (const segments of ['again 6.6, syn 12', 'reset 30, syn 30.001', 'syn 9, accept 9.001, syn 12.3'])
      expect(timer(segments), segments).to.equal(undefined);
  });

  it('is not guessed from another client, from earlier segments, or for another protocol', () => {
    expect(timer('again 13.3', anyTimer, 'sv02')).to.equal(anyTimer);
    expect(timer('again 6.6')).to.equal(undefined);
    expect(timer('again 13.3', 'iscsi.noopInterval=5')).to.equal('iscsi.noopInterval=5');
  });
});
