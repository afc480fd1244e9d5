import { expect } from 'chai';
import { scenarioNamed } from '../../../lab/cli/registry/scenarios.ts';
import type { FaultTargets } from '../../../lab/stack/fault-targets.ts';
import { initialState } from '../../../lab/results/state/cluster-state.ts';
import { nextState } from '../../../lab/explain/history/next-state.ts';
import { drbd, healthy } from '../../fakes/cluster-events.ts';
import { fakeTargets, fakeStage } from '../../fakes/stage.ts';

async function callsOf(scenario: string, targets: Partial<FaultTargets>, servers = ['nfs01', 'nfs02']) {
  const { stage, calls } = fakeStage({ servers, faultTargets: () => ({ ...fakeTargets, ...targets }) });
  await scenarioNamed(scenario).run({
    ...stage,
    until: (awaited) => {
      calls.push(`until ${'event' in awaited ? awaited.event : awaited.what}`);
      return stage.until(awaited);
    },
  });
  return calls.join('\n');
}

describe('scenarios on clusters that are no pair with DRBD and quick fencing', () => {
  it('wait for all three members, and cut the booting one off', async () => {
    expect(await callsOf('cut-while-booting', { clusterService: 'pacemaker' }, ['nfs01', 'nfs02', 'third']))
      .to.include('see nfs01 /Nodes: +3/')
      .and.match(/inject partition nfs01[^]*heal partition nfs01/);
  });

  it('do not ask Corosync under keepalived', async () => {
    expect(await callsOf('cut-while-booting', { clusterService: 'keepalived' })).to.include(
      'see nfs01 /ro:Secondary',
    );
  });

  it('wait for no promotion of a shared disk', async () => {
    expect(await callsOf('minority-cut', { sharedDisk: 'storage' }))
      .to.include('until address-added')
      .and.not.include('promoted');
  });

  it('allow for slow fencing only if the standby is lost', async () => {
    const slow = { fences: true, fenceLevels: () => [{ devices: [], waitMs: 30_000 }] };
    expect(await callsOf('standby-loss', slow)).to.include('outageMs=40500');
    expect(await callsOf('replication-cut', slow)).to.include('outageMs=10500');
  });

  it('attach only a disk that is still detached, and move the service from where it is', async () => {
    const state = [...healthy, drbd(1, 'nfs01', 'disk:Diskless')].reduce(
      nextState,
      initialState(['nfs01', 'nfs02']),
    );
    const { stage, calls } = fakeStage({ state: () => state });
    await scenarioNamed('both-disks-fail').run(stage);
    expect(calls.filter((each) => each.startsWith('order'))).to.deep.equal(
      [fakeTargets.replication.reattach, fakeTargets.moves.standby].map(
        (order) => `order nfs01 ${order('nfs01').command}`,
      ),
    );
  });

  it('let only Pacemaker move the service away from a server without a disk', async () => {
    const endUnder = async (clusterService: string) => {
      const { stage, calls } = fakeStage({
        faultTargets: () => ({ ...fakeTargets, clusterService }),
        settled: () => Promise.resolve('nfs01'),
      });
      await scenarioNamed('disk-error').run(stage);
      return calls.at(-1);
    };
    expect([await endUnder('pacemaker'), await endUnder('heartbeat')]).to.deep.equal([
      'serviceOn nfs01',
      'serviceOn nfs02',
    ]);
  });

  it('undo a move on the server that gave up the service', async () => {
    const moves = { ...fakeTargets.moves, forget: fakeTargets.revive };
    expect(await callsOf('both-disks-fail', { moves })).to.include('order nfs02 revive');
  });
});
