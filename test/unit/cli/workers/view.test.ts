import { expect } from 'chai';
import { workersView } from '../../../../lab/cli/workers/view.ts';
import { collector } from '../run-lab.ts';

/** Five runs with two jobs: the first ends after a minute, while the second is in a step. */
async function shown(style: 'live' | 'plain'): Promise<string> {
  const { stream, text } = collector();
  let now = 0;
  let release = (): void => undefined;
  const view = workersView({ stream, style, runs: 5, jobs: 2, nowMs: () => now });
  const second = view.step('run 2', (inner) =>
    inner.step('inject', () => new Promise<void>((resolve) => (release = resolve))),
  );
  await view.step('run 1', () => Promise.resolve((now = 60_000)));
  const seen = text();
  release();
  await second;
  view.end();
  return seen;
}

describe('the view of runs side by side', () => {
  it('names the run of each step, and tells the runs done and the time left', async () => {
    expect(await shown('plain')).to.equal(
      '[+0.0 s] run 2: inject\n[+60.0 s] run 1: done in 1 min; 1 of 5 runs done, about 2 min left\n',
    );
  });

  it('has a line for each worker in a terminal', async () => {
    expect(await shown('live')).to.match(/1 of 5 runs done, about 2 min left\n. run 2: inject 60 s\n$/u);
  });
});
