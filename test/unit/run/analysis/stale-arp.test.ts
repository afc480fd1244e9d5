import { expect } from 'chai';
import { withStaleArp } from '../../../../lab/run/analysis/stale-arp.ts';
import type { PhaseMarker } from '../../../../lab/stack.ts';
import type { TimelineEvent } from '../../../../lab/results/timeline.ts';

const stall = { client: 'sv01', startMs: 1000, endMs: 40_000 };
const address = '192.168.33.20';

function event(atMs: number, kind: string, node: string, subject = address): TimelineEvent {
  return {
    atMs,
    uncertaintyMs: 0,
    source: 'fabric',
    kind: kind as TimelineEvent['kind'],
    node,
    subject,
    mac: `card of ${node}`,
    text: kind,
  };
}
const endsWith = (name: string): PhaseMarker => ({ name, matches: ({ kind }) => kind === name });
const takeover = ['release', 'promote', 'serve', 'reconnect'].map(endsWith);
const other = '192.168.33.100';
/** The other server had both addresses, before anybody waited. */
const taken = [address, other].map((each) => event(10, 'address-announcer', 'nfs02', each));
const phases = (...events: TimelineEvent[]): string[] =>
  withStaleArp(takeover, stall, [...taken, ...events]).map(({ name }) => name);

const released = event(4000, 'release', 'nfs02');
const question = event(35_000, 'address-asked', 'sv01');
const answer = event(35_001, 'address-announcer', 'nfs01');
const served = event(35_010, 'serve', 'nfs01');

describe('a client that sends to the wrong server', () => {
  it('waits until its own question is answered: before what it saw of the service only then', () => {
    const found = phases(released, question, answer, served);
    expect(found).to.deep.equal(['release', 'promote', 'arp', 'serve', 'reconnect']);
    const earlier = { ...served, atMs: 9000 };
    expect(phases(released, question, answer, earlier)).to.deep.equal([
      ...found.slice(0, 2),
      'serve',
      'arp',
      'reconnect',
    ]);
  });

  it('is not told of the service by another one that had to ask as well', () => {
    const asking = [
      event(33_000, 'address-asked', 'sv02', other),
      event(33_001, 'address-announcer', 'nfs01', other),
    ];
    const seen = { ...served, atMs: 33_010 };
    expect(phases(released, ...asking, seen, question, answer).at(-3)).to.equal('arp');
  });

  it('learns of a move that another one has asked for with its own next question, and no later one', () => {
    const asking = [event(33_000, 'address-asked', 'sv02'), event(33_001, 'address-announcer', 'nfs01')];
    const again = event(39_000, 'address-asked', 'sv01');
    const markers = withStaleArp(takeover, stall, [...taken, ...asking, question, again]);
    const arp = markers.find(({ name }) => name === 'arp');
    expect(arp?.matches(question)).to.equal(true);
    expect(arp?.matches(again)).to.equal(false);
  });

  it('has that phase where the service was not to move at all', () => {
    const [marker, ...others] = withStaleArp([], stall, [...taken, question, answer]);
    expect(marker?.name).to.equal('arp');
    expect(marker?.matches(answer)).to.equal(true);
    expect(marker?.matches(question)).to.equal(false);
    expect(others).to.deep.equal([]);
  });

  it('is none where the server announced itself, only another client asked, or the card stayed', () => {
    const usual = takeover.map(({ name }) => name);
    expect(phases(question, event(35_000, 'address-announced', 'nfs01'), answer)).to.deep.equal(usual);
    expect(phases({ ...question, node: 'sv02' }, answer)).to.deep.equal(usual);
    expect(phases(question)).to.deep.equal(usual);
    expect(phases({ ...answer, atMs: 20 }, question, answer)).to.deep.equal(usual);
    const never = withStaleArp(takeover, stall, [question, answer]);
    expect(never, 'an address that was told of for the first time').to.equal(takeover);
    expect(phases({ ...question, atMs: 500 }, { ...answer, atMs: 600 })).to.deep.equal(usual);
  });
});
