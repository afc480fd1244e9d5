import { expect } from 'chai';
import { stripVTControlCharacters } from 'node:util';
import type { Durations } from '../../../../lab/util/time/step-durations.ts';
import { allowsAnimation } from '../../../../lab/cli/output.ts';
import { drawProgress } from '../../../../lab/cli/terminal/progress.ts';
import { eventually } from '../../../fakes/failure.ts';
import { collector } from '../run-lab.ts';

const none: Durations = { expectedMs: () => undefined, remember: () => undefined, save: () => undefined };

/** A clock that each test moves by hand. */
function handClock(): { nowMs: () => number; pass: (ms: number) => void } {
  let now = 5000;
  return {
    nowMs: () => now,
    pass: (ms) => {
      now += ms;
    },
  };
}

describe('plain progress', () => {
  it('has a line with the time at each begin and end, indented by nesting', async () => {
    const { stream, text } = collector();
    const clock = handClock();
    const progress = drawProgress({ stream, style: 'plain', durations: none, nowMs: clock.nowMs });
    await progress.step('build', (inner) => {
      clock.pass(1500);
      inner.note('a note');
      return inner.step('unpack', () => {
        clock.pass(1000);
        return Promise.resolve();
      });
    });
    progress.end();
    expect(text()).to.equal(
      '[+0.0 s] build\n[+1.5 s]   a note\n[+1.5 s]   unpack\n[+2.5 s]   unpack: done in 1.0 s\n[+2.5 s] build: done in 2.5 s\n',
    );
  });

  it('names the innermost step that is still running after 45 s of silence', async () => {
    const { stream, text } = collector();
    const clock = handClock();
    const progress = drawProgress({
      stream,
      style: 'plain',
      durations: none,
      nowMs: clock.nowMs,
      checkEveryMs: 1,
    });
    await progress.step('run', (inner) =>
      inner.step('wait', async () => {
        clock.pass(45_000);
        await eventually('a sign of life', () => text().includes('still running'));
      }),
    );
    progress.end();
    expect(text().split('\n').slice(2, 4)).to.deep.equal([
      '[+45.0 s]   wait: still running after 45 s',
      '[+45.0 s]   wait: done in 45.0 s',
    ]);
  });

  it('keeps separate estimates for steps with the same title', async () => {
    const learnt: string[] = [];
    const durations = { ...none, remember: (path: string) => learnt.push(path) };
    const progress = drawProgress({ stream: collector().stream, style: 'plain', durations });
    await progress.step('run', async (inner) => {
      await inner.step('wait', () => Promise.resolve());
      await inner.step('wait', () => Promise.resolve());
    });
    progress.end();
    expect(learnt).to.deep.equal(['run > wait', 'run > wait (2)', 'run']);
  });

  it('says how long a step failed after, passes the error on, and learns nothing from it', async () => {
    const { stream, text } = collector();
    const learnt: string[] = [];
    const durations = { ...none, remember: (path: string) => learnt.push(path) };
    const progress = drawProgress({ stream, style: 'plain', durations, nowMs: handClock().nowMs });
    const failure = new Error('no disk');
    const caught: unknown = await progress
      .step('build', () => Promise.reject(failure))
      .catch((error: unknown) => error);
    expect(caught).to.equal(failure);
    expect(text()).to.contain('build: failed after 0.0 s');
    expect(learnt).to.deep.equal([]);
  });
});

describe('live progress', () => {
  it('keeps one line per running step with the elapsed and the expected time', async () => {
    const { stream, text } = collector();
    const clock = handClock();
    const durations = { ...none, expectedMs: (path: string) => (path === 'boot' ? 34_000 : undefined) };
    const progress = drawProgress({ stream, style: 'live', durations, nowMs: clock.nowMs });
    await progress.step('boot', (inner) => {
      clock.pass(12_000);
      inner.note('kernel is up');
      return Promise.resolve();
    });
    progress.end();
    expect(text()).to.contain('boot 12 s of about 34 s');
    expect(stripVTControlCharacters(text())).to.contain('✔ boot 12.0 s');
    const lastDrawing = text().slice(text().lastIndexOf('[0J'));
    expect(lastDrawing).not.to.contain('of about');
  });

  it('leaves a line for each section, and for a step in it only if that fails', async () => {
    const { stream, text } = collector();
    const progress = drawProgress({ stream, style: 'live', durations: none, nowMs: handClock().nowMs });
    const done = (): Promise<void> => Promise.resolve();
    await progress.step('scenario', (scenario) =>
      scenario.step('provision', (provision) =>
        provision.step('DRBD', async (section) => {
          await section.step('load the module', done);
          await section.step('connect', () => Promise.reject(new Error('no link'))).catch(done);
        }),
      ),
    );
    progress.end();
    const left = stripVTControlCharacters(text()).match(/[✔✘] .*(?= (?:failed|\d))/g);
    expect(left).to.deep.equal(['✘ connect failed after', '✔ DRBD', '✔ provision', '✔ scenario']);
  });

  it('never writes a line wider than the terminal', async () => {
    const { stream, text } = collector();
    const narrow = Object.assign(stream, { columns: 30 });
    const progress = drawProgress({
      stream: narrow,
      style: 'live',
      durations: none,
      nowMs: handClock().nowMs,
    });
    let drawn = '';
    await progress.step('a title that is far too long for this terminal', () => {
      drawn = text();
      return Promise.resolve();
    });
    progress.end();
    expect(drawn.length).to.be.greaterThan(10);
    for (const line of drawn.split('\n')) expect(stripVTControlCharacters(line).length).to.be.lessThan(30);
  });
});

describe('colour and animation', () => {
  const terminal = Object.assign(collector().stream, { isTTY: true });

  it('are for a terminal that nobody asked to be plain', () => {
    expect(allowsAnimation(terminal, {}, { colour: true })).to.equal(true);
    expect(allowsAnimation(terminal, { NO_COLOR: '' }, { colour: true })).to.equal(true);
    expect(allowsAnimation(terminal, { NO_COLOR: '1' }, { colour: true })).to.equal(false);
    expect(allowsAnimation(terminal, { CI: 'true' }, { colour: true })).to.equal(false);
    expect(allowsAnimation(terminal, { TERM: 'dumb' }, { colour: true })).to.equal(false);
    expect(allowsAnimation(terminal, {}, { colour: false })).to.equal(false);
    expect(allowsAnimation(collector().stream, {}, { colour: true })).to.equal(false);
  });
});
