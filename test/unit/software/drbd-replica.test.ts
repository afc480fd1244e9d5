import { expect } from 'chai';
import { healthyReplica, type ReplicaHealth } from '../../../lab/results/state/replica-state.ts';
import { replicationIn } from '../../../lab/software/replications.ts';
import { drbd, event } from '../../fakes/cluster-events.ts';

const healthAfter = (...changes: string[]): ReplicaHealth =>
  changes
    .map((change) => drbd(1, 'nfs01', change))
    .reduce((health, each) => replicationIn([each]).healthAfter(health, each), healthyReplica());

describe("the meaning of DRBD's states", () => {
  const cases: [changes: string[], health: Partial<ReplicaHealth>][] = [
    [['role:Primary'], { connected: true, usableDisk: true, sync: 'assumed' }],
    [['replication:Established'], { sync: 'confirmed' }],
    [
      ['replication:SyncTarget', 'disk:Inconsistent'],
      { sync: 'resyncing', usableDisk: false, lostDisk: false },
    ],
    [['disk:Diskless'], { usableDisk: false, lostDisk: true, reachesData: true, sync: 'none' }],
    [['disk:Diskless', 'connection:Connecting'], { connected: false, reachesData: false }],
  ];
  for (const [changes, health] of cases)
    it(`is ${JSON.stringify(health)} after ${changes.join(' and ')}`, () => {
      expect(healthAfter(...changes)).to.include(health);
    });

  it("comes with DRBD's own words, for users' scenarios", () => {
    expect(healthAfter('disk:Outdated', 'connection:StandAlone')).to.deep.include({
      connection: 'StandAlone',
      volumes: { 0: { disk: 'Outdated' } },
    });
  });

  it('does not apply to the promotion that another program reports', () => {
    const promoted = event(1, 'drbd1', 'promoted', 'shop', 'drbd1 is the leader');
    expect(replicationIn([promoted]).title).to.equal('the replica');
    expect(replicationIn([promoted, drbd(2, 'drbd1', 'role:Primary')]).title).to.equal('DRBD');
  });
});
