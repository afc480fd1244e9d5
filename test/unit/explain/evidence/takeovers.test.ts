import { expect } from 'chai';
import { takeoversIn } from '../../../../lab/explain/evidence/takeovers.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import type { Stack } from '../../../../lab/stack.ts';
import { eventAt, serviceAddress, stallIn } from '../../../fixtures/one-stall.ts';
import { fakeManager } from '../../../fakes/stack.ts';

/** Each takeover has one step, whose name tells which takeover it is. */
const phases: Stack['phases'] = ({ cause, to, restarts }) => [
  { name: `${restarts ? 'restart' : cause} to ${to}`, matches: () => false },
];

const manager: Stack['manager'] = () => ({ ...fakeManager, name: 'heartbeat' });

function seen(events: TimelineEvent[], open = false): string[] {
  const stall = stallIn({ startMs: 5000, endMs: 30_000, open, events, stack: { phases, manager } });
  return takeoversIn(stall).flatMap(({ steps }) => steps.map(({ name }) => name));
}

const role = (atMs: number, kind: 'promoted' | 'demoted', node: string): TimelineEvent =>
  eventAt(atMs, kind, node, { source: 'drbd', subject: 'r0' });
const address = (atMs: number, node: string): TimelineEvent =>
  eventAt(atMs, 'address-added', node, { source: 'kernel', subject: serviceAddress });
const taken = address(20_000, 'nfs02');
const dead = eventAt(9000, 'peer-dead', 'nfs02', { subject: 'nfs01' });

describe('the takeovers during a stall', () => {
  it('are none if neither the data nor the address went anywhere', () => {
    for (const events of [[], [address(10_000, 'sv01')]])
      for (const open of [false, true]) expect(seen(events, open)).to.deep.equal([]);
  });

  it('are none if the stall was over before the peer had anything', () => {
    for (const events of [[dead], [role(30_200, 'promoted', 'nfs02')]])
      expect(seen(events)).to.deep.equal([]);
  });

  it('do not include one that came before the stall', () => {
    expect(seen([role(4998, 'promoted', 'nfs02')])).to.deep.equal([]);
  });

  it('follow a lost server only if the new one has declared it dead', () => {
    expect(seen([dead, taken])).to.deep.equal(['node-lost to nfs02']);
    const other = eventAt(9000, 'peer-dead', 'nfs01', { subject: 'nfs02' });
    expect(seen([other, taken])).to.deep.equal(['planned to nfs02']);
    expect(seen([role(20_000, 'promoted', 'nfs02')])).to.deep.equal(['planned to nfs02']);
  });

  it('include one that has only begun with the death of the server, as long as nobody writes', () => {
    expect(seen([dead], true)).to.deep.equal(['node-lost to nfs02']);
  });

  it('do not include a restart of the address on the server that has kept the data', () => {
    expect(seen([address(20_000, 'nfs01')])).to.deep.equal([]);
  });

  it('include the return of the service from the peer', () => {
    const moved = [role(-30_000, 'demoted', 'nfs01'), role(-29_000, 'promoted', 'nfs02')];
    const served = eventAt(-28_000, 'service-holder', 'nfs02', { source: 'fabric' });
    const back = [role(6000, 'demoted', 'nfs02'), role(20_000, 'promoted', 'nfs01')];
    expect(seen([...moved, served, ...back])).to.deep.equal(['planned to nfs01']);
  });

  it('are two if the service started again where it was, after its peer had it', () => {
    const again = [role(21_000, 'demoted', 'nfs01'), role(29_500, 'promoted', 'nfs01')];
    expect(seen([dead, taken, ...again])).to.deep.equal(['node-lost to nfs02', 'planned to nfs01']);
  });

  it('wait for a restart of the cluster manager only on the new server, and only during the stall', () => {
    const restart = eventAt(10_000, 'manager-restarting', 'nfs02');
    expect(seen([restart, taken])).to.deep.equal(['restart to nfs02']);
    expect(seen([{ ...restart, node: 'nfs01' }, { ...restart, atMs: -1000 }, taken])).to.deep.equal([
      'planned to nfs02',
    ]);
  });
});
