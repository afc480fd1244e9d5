import { expect } from 'chai';
import { shortPause } from '../../../scenarios/short-pause.ts';
import { fakeStage } from '../../fakes/stage.ts';

describe('the scenario short-pause', () => {
  it('freezes the server for pause.seconds, including the time for the proof', async () => {
    const { stage, calls } = fakeStage({ settings: { 'pause.seconds': 4 } });
    await shortPause.run(stage);
    expect(calls).to.include.ordered.members([
      'baseline 3000',
      'window pause cause=none from=nfs02 outageMs=4000',
    ]);
    expect(calls).to.include('observe 2200');
  });

  it('freezes it for a third of the detection time by default', async () => {
    const { stage, calls } = fakeStage();
    await shortPause.run(stage);
    expect(calls).to.include('observe 1533');
  });
});
