import { expect } from 'chai';
import { initialState } from '../../../lab/results/state/cluster-state.ts';
import { shortPause } from '../../../scenarios/short-pause.ts';
import { fakeStage } from '../../fakes/stage.ts';

describe('the scenario short-pause', () => {
  it('pauses the server for pause.seconds, including the time for the proof', async () => {
    const { stage, calls } = fakeStage({ settings: { 'pause.seconds': 4 } });
    await shortPause.run(stage);
    expect(calls).to.include.ordered.members([
      'baseline 3000',
      'window pause cause=none from=nfs02 outageMs=4000',
    ]);
    expect(calls).to.include.members(['inject pause nfs02', 'observe 2200']);
  });

  it('keeps measuring until a fencing with a delay has happened, if the server was declared dead and is back', async () => {
    const { stage, calls } = fakeStage();
    const state = initialState(['nfs02']);
    for (const server of Object.values(state.servers)) server.wasDeclaredDead = true;
    const targets = { ...stage.faultTargets(), fenceLevels: () => [{ devices: [], waitMs: 15_000 }] };
    await shortPause.run({ ...stage, state: () => state, faultTargets: () => targets });
    expect(calls).to.include(`observe ${15_000 + stage.detectionMs}`);
  });

  it('pauses it for a third of the detection time by default', async () => {
    const { stage, calls } = fakeStage();
    await shortPause.run(stage);
    expect(calls).to.include('observe 1533');
  });
});
