import { expect } from 'chai';
import { limitOf } from '../../../../lab/campaigns/nightly/schedule.ts';
import { nextStep } from '../../../../lab/campaigns/scheduler/next-step.ts';
import { exampleCell, tasksOf } from '../../../fixtures/night-plans.ts';

const alone = (_lab: string, running: readonly string[]): boolean => running.length === 0;
const twoCopies = (_lab: string, running: readonly string[]): boolean => running.length < 2;
const two = (lab: string, running: readonly string[]): boolean =>
  running.length < 2 && !running.includes(lab);
const tasks = tasksOf([exampleCell('a', 'x'), exampleCell('a', 'y'), exampleCell('b', 'x')]);

describe('the next step of the scheduler', () => {
  const state = { ready: new Set<string>(), running: [], left: undefined };

  it('is the first task whose lab is free and finds room', () => {
    expect(nextStep(tasks, state, two)).to.deep.equal({ kind: 'start', task: tasks[0] });
    expect(nextStep(tasks.slice(1), { ...state, running: ['night-a'] }, two)).to.deep.equal({
      kind: 'start',
      task: tasks[2],
    });
    expect(nextStep(tasks, { ...state, running: ['night-c'] }, alone)).to.deep.equal({ kind: 'wait' });
    expect(nextStep([], state, two)).to.deep.equal({ kind: 'wait' });
  });

  it('is on a copy of a running lab if that is provisioned, or if nothing else is left', () => {
    const busy = { ...state, running: ['night-a'] };
    expect(nextStep(tasks.slice(1), busy, twoCopies)).to.deep.include({ task: tasks[2] });
    expect(nextStep(tasks.slice(1), { ...busy, ready: new Set(['night-a']) }, twoCopies)).to.deep.include({
      task: tasks[1],
    });
    expect(nextStep(tasks.slice(1, 2), busy, twoCopies)).to.deep.include({ task: tasks[1] });
    expect(nextStep(tasks.slice(1, 2), busy, two)).to.deep.equal({ kind: 'wait' });
  });

  it('leaves out what does not end in time, with provisioning where it is needed', () => {
    expect(nextStep(tasks, { ...state, left: limitOf(149) }, two).kind).to.equal('skip');
    expect(nextStep(tasks, { ...state, left: limitOf(150) }, two).kind).to.equal('start');
    expect(nextStep(tasks, { ...state, left: limitOf(100), ready: new Set(['night-a']) }, two).kind).to.equal(
      'start',
    );
  });
});
