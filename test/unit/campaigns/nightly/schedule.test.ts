import { expect } from 'chai';
import { countSkipped, forecast } from '../../../../lab/campaigns/nightly/schedule.ts';
import { exampleCell, tasksOf } from '../../../fixtures/night-plans.ts';

const alone = (_lab: string, running: readonly string[]): boolean => running.length === 0;
const two = (lab: string, running: readonly string[]): boolean =>
  running.length < 2 && !running.includes(lab);
const tasks = tasksOf([exampleCell('a', 'x'), exampleCell('a', 'y'), exampleCell('b', 'x')]);

describe('the forecast of a night', () => {
  it('adds up runs, and provisioning once for each lab', () => {
    const { seconds, starts } = forecast(tasks, { fits: alone });
    expect(seconds).to.equal(50 + 100 + 100 + 50 + 100);
    expect(starts.map(({ atSeconds }) => atSeconds)).to.deep.equal([0, 150, 250]);
  });

  it('has labs side by side where they fit, each with one thing at a time', () => {
    const { seconds, starts } = forecast(tasks, { fits: two });
    expect(seconds).to.equal(250);
    expect(starts.map(({ task, atSeconds }) => `${task.cell.key} ${atSeconds}`)).to.deep.equal([
      'a/x 0',
      'b/x 0',
      'a/y 150',
    ]);
  });

  it('leaves out what the budget has no room for, and lets a shorter one have its turn', () => {
    const short = exampleCell('a', 'z', { estimate: { runSeconds: 10, provisionSeconds: 50, from: '' } });
    const { starts, leftOut, seconds } = forecast([...tasks, ...tasksOf([short])], {
      fits: alone,
      budgetSeconds: 165,
    });
    expect(starts.map(({ task }) => task.cell.key)).to.deep.equal(['a/x', 'a/z']);
    expect(leftOut.map(({ task }) => task.cell.key)).to.deep.equal(['a/y', 'b/x']);
    expect(seconds).to.equal(160);
  });

  it('of nothing is nothing', () => {
    expect(forecast([], { fits: two })).to.deep.equal({ seconds: 0, starts: [], leftOut: [] });
  });
});

describe('what was left out', () => {
  it('is told once for each cell and reason', () => {
    const left = tasksOf([exampleCell('a', 'x', { repeats: 3 })]).map((task) => ({ task, why: 'no time' }));
    expect(countSkipped(left)).to.deep.equal([{ cell: 'a/x', repeats: 3, why: 'no time' }]);
  });
});
