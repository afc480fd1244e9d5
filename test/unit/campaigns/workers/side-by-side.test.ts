import { setImmediate as turn } from 'node:timers/promises';
import { expect } from 'chai';
import { runInParallel } from '../../../../lab/campaigns/workers/side-by-side.ts';
import { failureOf } from '../../../fakes/failure.ts';

describe('tasks side by side', () => {
  const schedule = { jobs: 2, clusterOf: () => 'one', isWanted: () => true };

  it('are never more than the jobs, and begin in their order', async () => {
    const [begun, atOnce, running] = [[] as number[], [] as number[], new Set<number>()];
    await runInParallel([1, 2, 3, 4, 5], schedule, async (task) => {
      begun.push(task);
      atOnce.push(running.add(task).size);
      await turn();
      running.delete(task);
    });
    expect([begun, atOnce]).to.deep.equal([
      [1, 2, 3, 4, 5],
      [1, 2, 2, 2, 2],
    ]);
  });

  it('end what is under way after a failure, and begin nothing more', async () => {
    const ended: number[] = [];
    const error = new Error('the disk is full');
    const all = runInParallel([1, 2, 3], schedule, async (task) => {
      if (task === 1) throw error;
      await turn();
      ended.push(task);
    });
    expect(await failureOf(all)).to.equal(error);
    expect(ended).to.deep.equal([2]);
  });
});
