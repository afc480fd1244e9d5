import { expect } from 'chai';
import { initialState } from '../../../lab/results/state/cluster-state.ts';
import { CommandError, NotRecoveredError } from '../../../lab/util/errors.ts';
import { busyMountScenario } from '../../../scenarios/busy-mount.ts';
import { failureOf } from '../../fakes/failure.ts';
import { fakeStage, fakeTargets } from '../../fakes/stage.ts';

describe('busy-mount without fencing', () => {
  it('repeats a cleanup that times out, and then blames the cluster', async () => {
    const state = initialState(['nfs01', 'nfs02']);
    for (const server of Object.values(state.servers)) server.failed = true;
    let cleanups = 0;
    const { stage } = fakeStage({
      faultTargets: () => ({
        ...fakeTargets,
        clearFailures: (node) => ({ node, title: '', command: 'clear' }),
      }),
      state: () => state,
      runCommand: ({ node, command }) => {
        if (command !== 'clear') return Promise.resolve();
        cleanups += 1;
        return Promise.reject(new CommandError(node, command, 124, ''));
      },
    });
    expect(await failureOf(busyMountScenario.run(stage))).to.be.instanceOf(NotRecoveredError);
    expect(cleanups).to.equal(10);
  });
});
