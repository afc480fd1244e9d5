import { expect } from 'chai';
import { trialOf } from '../../../../lab/run/stage/trial.ts';
import { powerCut } from '../../../../scenarios/power-cut.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeStage } from '../../../fakes/stage.ts';

describe('a trial', () => {
  it('ends when the clients write again, without the return of the dead server', async () => {
    const { stage, calls } = fakeStage();
    await trialOf(powerCut).run(stage);
    expect(calls).to.deep.equal([
      'baseline 3000',
      'window failover cause=node-lost from=nfs02',
      'inject power-off nfs02',
      'clientsWrite',
      'end of window',
    ]);
  });

  it('does not hide a takeover that fails', async () => {
    const blocked = new Error('blocked');
    const { stage } = fakeStage({ clientsWrite: () => Promise.reject(blocked) });
    expect(await failureOf(trialOf(powerCut).run(stage))).to.equal(blocked);
  });
});
