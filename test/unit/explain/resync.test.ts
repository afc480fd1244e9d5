import { expect } from 'chai';
import type { TimelineEvent } from '../../../lab/results/events/timeline.ts';
import { eventAt, phasesIn } from '../../fixtures/one-stall.ts';

describe('a short stall of a service that stayed', () => {
  const phasesWith = (...steps: [number, TimelineEvent['kind']][]): string[] =>
    phasesIn({
      startMs: 10_000,
      endMs: 12_000,
      events: steps.map(([atMs, kind]) => eventAt(atMs, kind, 'nfs01', { source: 'drbd', subject: 'r0' })),
    }).map(({ name }) => name);

  it('belongs to a resync that began with it', () => {
    expect(phasesWith([9000, 'resync-started'], [13_000, 'resync-finished'])).to.deep.equal(['resync']);
    expect(phasesWith([9000, 'resync-started'], [11_500, 'resync-finished'])).to.deep.equal(['resync']);
    expect(phasesWith([10_100, 'replication-connected'], [11_900, 'resync-started'])).to.deep.equal([
      'resync',
    ]);
  });

  it('belongs to a resync only until that has finished, if it lasts much longer', () => {
    expect(phasesWith([9000, 'resync-started'], [10_500, 'resync-finished'])).to.deep.equal([
      'resync',
      'reconnect',
    ]);
  });

  it('does not belong to a resync that was over before, or came after', () => {
    expect(phasesWith([8000, 'resync-started'], [9900, 'resync-finished'])).to.deep.equal(['write']);
    expect(phasesWith([12_100, 'resync-started'], [13_000, 'resync-finished'])).to.deep.equal(['write']);
    expect(phasesWith([11_000, 'replication-connected'])).to.deep.equal(['write']);
  });
});
