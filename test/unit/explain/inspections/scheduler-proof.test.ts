import { expect } from 'chai';
import { schedulerProof } from '../../../../lab/explain/programs/pacemaker/scheduler.ts';
import type { Proof } from '../../../../lab/results/cluster/inspection.ts';
import { event } from '../../../fakes/cluster-events.ts';
import {
  afterMove,
  command,
  inspectedStall,
  serviceAddress,
  type InspectedRun,
} from '../../../fixtures/inspected-run.ts';

const ban: Proof = {
  address: serviceAddress,
  service: 'svc',
  resources: ['fs', 'nfs', 'vip'],
  without: [{ kind: 'location', name: 'cli-ban-svc-on-nfs02', resource: 'svc' }],
  startsOn: 'nfs02',
};

function claimsOf(proofs: Proof[], run: Partial<InspectedRun> = {}) {
  return schedulerProof(inspectedStall({ moves: false, outages: [afterMove({}, 30, proofs)], ...run }));
}

describe('the rule scheduler-proof', () => {
  it('names a ban, from the last action of the cluster until the service starts', () => {
    const [claim, ...others] = claimsOf([ban], { events: [event(50, 'nfs02', 'resource-starting', 'fs')] });
    expect(others).to.deep.equal([]);
    expect(claim).to.include({
      fromMs: 11_000,
      toMs: 50_000,
      strength: 'proven',
      because: 'the constraint cli-ban-svc-on-nfs02 keeps svc from starting on nfs02',
    });
    expect(claim?.remedy).to.include({ command: 'crm_resource --clear -r svc' });
  });

  it("names a failure with the agent's reason", () => {
    const failure = {
      kind: 'failure',
      name: 'start',
      value: 'No such device',
      resource: 'fs',
      server: 'nfs02',
    } as const;
    const [claim] = claimsOf([{ ...ban, without: [failure] }]);
    expect(claim).to.include({ reason: 'No such device', resource: 'fs', server: 'nfs02' });
    expect(claim?.remedy).to.include({ command: 'crm_resource --cleanup -r fs -N nfs02' });
  });

  it('ends at the command of an operator, but not at the start of another resource', () => {
    const events = [event(35, 'nfs02', 'resource-starting', 'ping'), command(40)];
    expect(claimsOf([ban], { events }).map(({ toMs }) => toMs)).to.deep.equal([40_000]);
  });

  it('is silent about a ban that is new in the CIB, but not proven', () => {
    const outages = [
      afterMove({ pacemaker: { cib: ['location cli-ban-svc-on-nfs02 rsc=svc node=nfs02 score=-INFINITY'] } }),
    ];
    expect(claimsOf([], { outages })).to.deep.equal([]);
  });

  it('does not reach back before the last command', () => {
    expect(claimsOf([ban], { events: [command(14)] }).map(({ fromMs }) => fromMs)).to.deep.equal([14_000]);
  });

  it('is silent while a server has the service address', () => {
    expect(claimsOf([ban], { moves: true })).to.deep.equal([]);
  });

  it('is silent about a proof for another service', () => {
    expect(claimsOf([{ ...ban, address: '192.168.33.30' }])).to.deep.equal([]);
  });

  it('is silent about a proof from another outage', () => {
    expect(claimsOf([], { outages: [afterMove({}, 5, [ban]), afterMove({}, 70, [ban])] })).to.deep.equal([]);
  });
});
