import { expect } from 'chai';
import { failuresIn } from '../../runner/failures.ts';

const steps = (from: number, to: number): string[] =>
  Array.from({ length: to - from + 1 }, (_, i) => `step ${from + i}`);

describe('the failures at the end of a test run', () => {
  it('keep the error that ends a long output, and the next failure', () => {
    const start = ['  2 failing', '  1) comes up'];
    const end = ['error: the cause', '  2) goes down', 'another cause'];
    const output = ['  7 passing', ...start, ...steps(1, 200), ...end, '    at run (a.ts:1)'];
    expect(failuresIn(output.join('\n')).split('\n')).to.deep.equal([
      ...start,
      ...steps(1, 9),
      '[152 lines left out]',
      ...steps(162, 200),
      ...end,
    ]);
  });

  it('are the last lines of a suite that ended without a list of failures', () => {
    expect(failuresIn(steps(1, 30).join('\n')).split('\n')).to.deep.equal(steps(11, 30));
  });
});
