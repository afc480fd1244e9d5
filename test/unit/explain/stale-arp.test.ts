import { expect } from 'chai';
import type { TimelineEvent } from '../../../lab/results/events/timeline.ts';
import { eventAt, phasesIn, serviceAddress } from '../../fixtures/one-stall.ts';

const otherAddress = '192.168.33.100';

function onWire(atMs: number, kind: TimelineEvent['kind'], node: string, subject = serviceAddress) {
  return eventAt(atMs, kind, node, { source: 'fabric', subject, mac: `card of ${node}` });
}

/** Both servers have both addresses, and the clients send to nfs02, until that gives them up. */
const givenUp = [serviceAddress, otherAddress].flatMap((subject) => [
  eventAt(-50_000, 'address-added', 'nfs01', { source: 'kernel', subject }),
  eventAt(-20_000, 'address-added', 'nfs02', { source: 'kernel', subject }),
  onWire(-20_000, 'address-announcer', 'nfs02', subject),
  eventAt(1000, 'address-removed', 'nfs02', { source: 'kernel', subject }),
]);
const question = onWire(35_000, 'address-asked', 'sv01');
const answer = onWire(35_001, 'address-announcer', 'nfs01');

const phases = (...events: TimelineEvent[]) => phasesIn({ startMs: 1000, endMs: 40_000, events });
const arpEndMs = (...events: TimelineEvent[]) => phases(...events).find(({ name }) => name === 'arp')?.endMs;

describe('a client that sends to the wrong server', () => {
  it('waits until its own question is answered, and then for its next retry', () => {
    expect(phases(...givenUp, question, answer).map(({ name, endMs }) => [name, endMs])).to.deep.equal([
      ['arp', 35_001],
      ['reconnect', 40_000],
    ]);
    expect(phases(...givenUp, question, answer)[0]?.governedBy).to.include('the ARP cache of the client');
  });

  it('learns nothing from the answer to another client about another address', () => {
    const asking = [
      onWire(33_000, 'address-asked', 'sv02', otherAddress),
      onWire(33_001, 'address-announcer', 'nfs01', otherAddress),
    ];
    expect(arpEndMs(...givenUp, ...asking, question, answer)).to.equal(35_001);
  });

  it('learns of a move that another one has asked for with its own next question, and no later one', () => {
    const asking = [onWire(33_000, 'address-asked', 'sv02'), onWire(33_001, 'address-announcer', 'nfs01')];
    const again = onWire(39_000, 'address-asked', 'sv01');
    expect(arpEndMs(...givenUp, ...asking, question, again)).to.equal(35_000);
  });

  it('is not assumed if the server announced itself when its peer gave the address up', () => {
    const announced = [onWire(1100, 'address-announced', 'nfs01'), { ...answer, atMs: 1100 }];
    expect(arpEndMs(...givenUp, ...announced, question, answer)).to.equal(undefined);
  });

  it('is not assumed if only another client asked, or nobody answered', () => {
    expect(arpEndMs(...givenUp, { ...question, node: 'sv02' }, answer)).to.equal(undefined);
    expect(arpEndMs(...givenUp, question)).to.equal(undefined);
  });

  it('is not assumed if the MAC address did not change during the stall', () => {
    expect(arpEndMs(...givenUp, { ...answer, atMs: 20 }, question, answer)).to.equal(undefined);
    expect(arpEndMs(...givenUp, { ...question, atMs: 500 }, { ...answer, atMs: 600 })).to.equal(undefined);
    expect(arpEndMs(question, answer)).to.equal(undefined);
  });
});
