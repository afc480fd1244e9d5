import { expect } from 'chai';
import type { TimelineEvent } from '../../../../lab/results/timeline.ts';
import { resyncPhases } from '../../../../lab/run/analysis/outage.ts';

describe('a stall of a service that stayed', () => {
  const stall = { startMs: 10_000, endMs: 12_000 };
  const phasesWith = (...steps: [number, TimelineEvent['kind']][]): string[] =>
    resyncPhases(
      steps.map(([atMs, kind]) => ({ atMs, uncertaintyMs: 1, source: 'drbd', kind, text: kind })),
      stall,
    ).map(({ name }) => name);

  it('is one of a resync that ran during it, however little of it', () => {
    expect(phasesWith([9000, 'resync-started'], [13_000, 'resync-finished'])).to.deep.equal(['resync']);
    expect(phasesWith([9000, 'resync-started'], [10_500, 'resync-finished'])).to.deep.equal(['resync']);
    expect(phasesWith([11_900, 'resync-started'])).to.deep.equal(['resync']);
  });

  it('is none of a resync that was over before, or came after', () => {
    expect(phasesWith([8000, 'resync-started'], [9900, 'resync-finished'])).to.deep.equal([]);
    expect(phasesWith([12_100, 'resync-started'], [13_000, 'resync-finished'])).to.deep.equal([]);
    expect(phasesWith([11_000, 'replication-connected'])).to.deep.equal([]);
  });
});
