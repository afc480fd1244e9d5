import { expect } from 'chai';
import { meanOf, measures, readSeries, type SmallRecord } from '../../../bench/advice/series.ts';
import { trials, type Trial } from '../../../lab/advice/trials.ts';
import { savingsOf } from '../../../lab/advice/savings.ts';
import { testedOnSentence, gainInWords } from '../../../reports/run/advice-words.ts';
import { newValue } from '../../../lab/results/advice.ts';
import { figureFor, type SavedRange, inWholeSeconds } from '../../../lab/advice/saving.ts';

/** Returns how the runs contradict the advice that `lab` gives for those before the change. */
function contradictions(
  { setting, set, measure }: Trial,
  before: SmallRecord[],
  after: SmallRecord[],
): string[] {
  const figures = after.map(measures[measure]);
  const pairs = before.map((record, i) => ({
    saving: savingsOf(record).find(({ advice }) => advice.setting?.name === setting),
    saved: measures[measure](record) - (figures[i] ?? Infinity),
  }));
  if (pairs.some(({ saving }) => saving === undefined)) return ['not advised'];
  if (pairs.some(({ saved }) => saved <= 0)) return ['a run gained nothing'];
  if (measure === 'EACCES errors') return figures.some((failed) => failed > 0) ? ['writes still fail'] : [];
  // For some runs, another value is advised.
  return pairs.flatMap(({ saving, saved }) => {
    if (saving?.advice.change !== set.join(' ')) return [];
    const { savesLockSeconds } = saving;
    const lockRange = { leastSeconds: savesLockSeconds, mostSeconds: savesLockSeconds };
    const range = (measure === 'stall' ? saving.range : undefined) ?? lockRange;
    return isAsPromised(saved, range) ? [] : `promised ${gainInWords(range)}, saved ${saved} s`;
  });
}

/** A figure must be within 25 % or one second of the measured saving, and a range must contain it. */
function isAsPromised(saved: number, range: SavedRange): boolean {
  const figure = figureFor(range);
  if (figure !== undefined) return Math.abs(figure - saved) <= Math.max(1, 0.25 * saved);
  const { leastSeconds, mostSeconds } = inWholeSeconds(range);
  return saved >= leastSeconds && saved <= mostSeconds;
}

describe('advice', () => {
  for (const trial of trials)
    describe(trial.set.join(' '), () => {
      const [before, after] = [readSeries({ ...trial, set: [] }), readSeries(trial)];

      it('was tried at the same five moments before and after the change', () => {
        for (const series of [before, after])
          expect(series.map(({ blow }) => [blow?.seed, blow?.run])).to.deep.equal(
            [1, 2, 3, 4, 5].map((run) => [1, run]),
          );
        const changed = Object.entries(after[0]?.settings ?? {}).filter(
          ([name, value]) => before[0]?.settings[name] !== value,
        );
        expect(
          changed.map(([name, value]) => `${name}=${value === false ? 'off' : String(value)}`),
        ).to.have.members([...trial.set]);
      });

      it('quotes the means of these runs', () => {
        const rounding = trial.measure === 'EACCES errors' ? 0.5 : 0.051;
        expect(trial.before).to.be.closeTo(meanOf(before, trial.measure), rounding);
        expect(trial.after).to.be.closeTo(meanOf(after, trial.measure), rounding);
      });

      it('holds in them, and would be contradicted by runs that gain nothing', () => {
        expect(contradictions(trial, before, after)).to.deep.equal([]);
        expect(contradictions(trial, before, before)).to.have.length(1);
      });
    });

  it('is contradicted by runs that gain much less than it promises', () => {
    const trial = trials[0] ?? expect.fail('no trial');
    const after = readSeries(trial).map((record) => ({
      ...record,
      windows: record.windows.map((window) => ({ ...window, stallSeconds: 12 })),
    }));
    expect(contradictions(trial, readSeries({ ...trial, set: [] }), after)[0]).to.include('promised');
  });

  it('says whether it was tested', () => {
    expect(testedOnSentence(newValue('deadtime', 10, 5))).to.equal(
      'Tested on heartbeat-sarge: stall from 13.3 to 6.6 s.',
    );
    expect(testedOnSentence(newValue('deadtime', 60, 30))).to.include('with deadtime=5:');
    expect(testedOnSentence({ change: 'a faster thaw' })).to.equal('Not tested.');
  });
});
