import { expect } from 'chai';
import { HostError, InterruptedError } from '../../../lab/util/errors.ts';
import type { Cell } from '../../../lab/stack/settings-grid.ts';
import { runSweep, type SweepWork } from '../../../lab/campaigns/sweep.ts';
import { failureOf } from '../../fakes/failure.ts';
import { heardProgress } from '../../fakes/stack.ts';
import { brokenRecord } from '../../fixtures/bad-records.ts';
import { exampleRecord } from '../../fixtures/record.ts';

const cells: Cell[] = [3, 5].map((deadtime) => ({ at: { deadtime }, settings: { deadtime } }));

/** A sweep in memory, and what was done in it, in order. */
function rig(changes: Partial<SweepWork> = {}) {
  const done: string[] = [];
  const controller = new AbortController();
  const progress = heardProgress();
  const work: SweepWork = {
    cells,
    repeat: 2,
    seed: 7,
    jobs: 1,
    run: ({ at }, { run, of, seed }) => {
      done.push(`run ${String(at['deadtime'])} ${run}/${of} seed ${seed}`);
      return Promise.resolve(exampleRecord());
    },
    removeLab: ({ at }) => {
      done.push(`end ${String(at['deadtime'])}`);
      return Promise.resolve();
    },
    ...changes,
  };
  return { done, controller, progress, run: () => runSweep(work, progress, controller.signal) };
}

describe('a sweep', () => {
  it('runs every combination as often as asked, and takes its lab down before the next', async () => {
    const { done, run } = rig();
    await run();
    expect(done).to.deep.equal([
      'run 3 1/2 seed 7',
      'run 3 2/2 seed 7',
      'end 3',
      'run 5 1/2 seed 7',
      'run 5 2/2 seed 7',
      'end 5',
    ]);
  });

  it('keeps a lab for the next combination that can use it', async () => {
    const { done, run } = rig({ repeat: 1, labKeyOf: () => 'one' });
    await run();
    expect(done).to.deep.equal(['run 3 1/1 seed 7', 'run 5 1/1 seed 7', 'end 3']);
  });

  for (const { name, accelerator, expected } of [
    {
      name: 'continues with the next combination if a lab does not come up',
      accelerator: 'none',
      expected: 2,
    },
    { name: 'repeats a run that broke on a lab that was up', accelerator: 'tcg', expected: 4 },
  ])
    it(name, async () => {
      let runs = 0;
      const { run } = rig({
        run: () => {
          runs += 1;
          return Promise.resolve({ ...brokenRecord(), accelerator });
        },
      });
      await run();
      expect(runs).to.equal(expected);
    });

  it('builds different combinations side by side, and removes each after its last run', async () => {
    const { done, run } = rig({ jobs: 2 });
    await run();
    expect(done.slice(0, 2)).to.deep.equal(['run 3 1/2 seed 7', 'run 5 1/2 seed 7']);
    expect(done.slice(2, 4)).to.have.members(['run 3 2/2 seed 7', 'run 5 2/2 seed 7']);
    expect(done.slice(4)).to.have.members(['end 3', 'end 5']);
  });

  it('continues with a combination whose worker was killed', async () => {
    let runs = 0;
    const broken = 'the worker of this run was killed by SIGKILL';
    await rig({
      run: () => {
        runs += 1;
        return Promise.resolve({ ...brokenRecord(), accelerator: 'none', broken, workerDied: true });
      },
    }).run();
    expect(runs).to.equal(4);
  });

  it('ends at the first run whose lab is kept', async () => {
    const { done, run } = rig({ shouldKeepLab: () => true });
    expect(await run()).to.equal(true);
    expect(done).to.deep.equal(['run 3 1/2 seed 7']);
    expect(await rig({ shouldKeepLab: () => false }).run()).to.equal(false);
  });

  it('continues if a lab cannot be removed', async () => {
    const { done, run, progress } = rig({ removeLab: () => Promise.reject(new HostError('it is locked')) });
    await run();
    expect(done).to.have.length(4);
    expect(progress.notes).to.have.length(2);
  });

  it('ends the lab it is at when it is interrupted, and begins no other', async () => {
    const { done, run, controller } = rig({
      run: () => {
        controller.abort();
        return Promise.reject(new InterruptedError());
      },
    });
    expect(await failureOf(run())).to.be.instanceOf(InterruptedError);
    expect(done).to.deep.equal(['end 3']);
  });

  it('does not swallow a bug', async () => {
    const { done, run } = rig({ run: () => Promise.reject(new TypeError('a bug')) });
    expect(await failureOf(run())).to.be.instanceOf(TypeError);
    expect(done).to.deep.equal(['end 3']);
  });
});
