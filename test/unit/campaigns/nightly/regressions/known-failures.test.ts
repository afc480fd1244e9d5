import { expect } from 'chai';
import { judgeNight, type JudgeInput } from '../../../../../lab/campaigns/nightly/regressions/judge-night.ts';
import type { BuiltInFailure } from '../../../../../lab/results/nights/known-failure.ts';
import type { RunSummary } from '../../../../../lab/results/run-summary.ts';
import { acceptedByHand, key, nightWith, runsOf } from './night-of.ts';

type Harm = Partial<RunSummary>;

function failing(...checks: string[]): Harm {
  return { verdict: 'fail', failed: checks.map((name) => ({ name, verdict: 'fail', message: '' })) };
}

function losing(lost: number, ...checks: string[]): Harm {
  return { ...failing('no-acknowledged-write-lost', ...checks), lost };
}

interface Case {
  tonight: Harm[];
  /** Accepted automatically. */
  accepted?: Harm[];
  byHand?: Harm[];
  builtIn?: BuiltInFailure;
  maxStallSeconds?: number;
}

function runsWith(night: string, harms: readonly Harm[]): RunSummary[] {
  return harms.flatMap((harm, i) => runsOf(night, [28], { id: `${night}-${i + 1}`, ...harm }));
}

function inputOf({ tonight, accepted = [], byHand = [], builtIn, maxStallSeconds }: Case): JudgeInput {
  const handRuns = runsWith('hand', byHand);
  const input = nightWith(runsWith('tonight', tonight), {
    ...acceptedByHand(handRuns),
    history: new Map([[key, [...handRuns, ...runsWith('before', accepted)]]]),
  });
  const cells = input.night.cells.map((cell) => ({ ...cell, builtInFailure: builtIn }));
  return { ...input, night: { ...input.night, cells, maxStallSeconds } };
}

/** Returns the verdict of the cell, then its findings and known failures. */
function judged(asked: Case): string[] {
  return judgeNight(inputOf(asked)).cells.flatMap(({ verdict, findings, knownFailures }) => [
    verdict,
    ...findings.map(({ weight, message }) => `${weight}: ${message}`),
    ...knownFailures.map(({ message }) => `known: ${message}`),
  ]);
}

const otherSettings = { settings: { ...runsOf('any', [1])[0]?.settings, deadtime: 30 } };

describe('a known loss of a built-in stack', () => {
  const builtIn = { lostWrites: 100, checks: ['never-two-active'] };

  it('is listed from the first night on', () => {
    const asked = { builtIn, tonight: [losing(120, 'never-two-active')] };
    expect(judged(asked)).to.deep.equal([
      'first-night',
      'known: 120 acknowledged writes lost in 1 run (known for this stack: 100 per run)',
      'known: never-two-active failed (known for this stack)',
    ]);
    expect(judgeNight(inputOf(asked)).sentence).to.equal(
      'First night: 1 cell measured, without an earlier night to compare with; known failures in 1 cell, with lost writes in 1.',
    );
  });

  it('may be twice as large in each run, and no larger', () => {
    expect(judged({ builtIn, tonight: [losing(200), losing(200)] })[0]).to.equal('first-night');
    expect(judged({ builtIn, tonight: [losing(5), losing(201)] })).to.deep.equal([
      'regressed',
      'regression: 201 acknowledged writes lost in 1 run, more than twice the known 100 per run',
    ]);
  });

  it('does not grow with runs that were accepted automatically', () => {
    const accepted = [losing(190), losing(199)];
    expect(judged({ builtIn, accepted, tonight: [losing(201)] })[0]).to.equal('regressed');
  });

  it('is known even if the accepted runs lost nothing', () => {
    expect(judged({ builtIn, accepted: [{}, {}], tonight: [losing(90, 'never-two-active')] })[0]).to.equal(
      'unchanged',
    );
  });

  it('is not listed if it did not occur', () => {
    expect(judged({ builtIn, tonight: [{}] })).to.deep.equal(['first-night']);
  });

  it('does not cover damaged writes', () => {
    expect(judged({ builtIn, tonight: [{ ...losing(50), damaged: 1 }] })).to.deep.equal([
      'regressed',
      'regression: 50 acknowledged writes lost, 1 acknowledged write damaged in 1 run; the known failure loses writes, but damages none',
    ]);
  });

  it('does not cover another check', () => {
    const tonight = [losing(100, 'no-kernel-crash')];
    const known = 'known: 100 acknowledged writes lost in 1 run (known for this stack: 100 per run)';
    expect(judged({ builtIn, tonight })).to.deep.equal([
      'regressed',
      'regression: no-kernel-crash failed in 1 of 1 run; nobody has accepted this failure',
      known,
    ]);
    expect(judged({ builtIn, tonight, accepted: [losing(100), losing(100)] })).to.deep.equal([
      'regressed',
      'regression: no-kernel-crash failed in 1 of 1 run; this happened in none of 2 accepted runs',
      known,
    ]);
  });

  it('does not cover a longer stall', () => {
    const accepted = [28, 28.2, 28.1].map((stallSeconds) => ({ ...losing(100), stallSeconds }));
    const tonight = [90, 91].map((stallSeconds) => ({ ...losing(100), stallSeconds }));
    expect(judged({ builtIn, accepted, tonight })[1]).to.match(
      /^regression: median stall 90.5 s, was 28.1 s/,
    );
  });
});

describe('a known failed check of a built-in stack', () => {
  const twoPasses = [{}, {}];

  it('does not cover a loss', () => {
    expect(judged({ builtIn: { checks: ['locks-kept'] }, tonight: [losing(1)] })).to.deep.equal([
      'regressed',
      'regression: 1 acknowledged write lost in 1 run',
    ]);
  });

  it('may fail by chance after runs that passed, unless the user has set the limit', () => {
    const builtIn = { checks: ['stall-within-budget'], byChance: true };
    const asked = { builtIn, accepted: twoPasses, tonight: [failing('stall-within-budget')] };
    expect(judged(asked)).to.deep.equal([
      'unchanged',
      'known: stall-within-budget failed (known to happen by chance on this stack)',
    ]);
    expect(judged({ ...asked, maxStallSeconds: 20 })[0]).to.equal('regressed');
  });

  it('covers its errors and a lost lock, but no other error', () => {
    const builtIn = { checks: ['no-failed-operation', 'locks-kept'], errors: ['EIO'] };
    const harm: Harm = { ...failing('no-failed-operation', 'locks-kept'), lock: 'lost' };
    expect(
      judged({ builtIn, accepted: twoPasses, tonight: [{ ...harm, errors: { EIO: 2 } }] }),
    ).to.deep.equal(['unchanged', 'known: locks-kept, no-failed-operation failed (known for this stack)']);
    const tonight = [{ ...harm, errors: { EIO: 2, ESTALE: 1 } }];
    expect(judged({ builtIn, tonight })).to.deep.equal([
      'regressed',
      'regression: no-failed-operation failed with ESTALE in 1 of 1 run; nobody has accepted this failure',
      'known: locks-kept failed (known for this stack)',
    ]);
    expect(judged({ builtIn, accepted: twoPasses, tonight }))
      .to.include('regressed')
      .and.to.include(
        'regression: clients got ESTALE for 1 operation in 1 of 1 run; none in 2 accepted runs',
      );
  });
});

describe('a loss that is on no list', () => {
  it('is a regression until a person accepts it, also in an intended split brain', () => {
    const red = ['regressed', 'regression: 40 acknowledged writes lost in 1 run'];
    expect(judged({ tonight: [losing(40)] })).to.deep.equal(red);
    expect(judged({ tonight: [{ ...losing(40), lossExpected: true }] })).to.deep.equal(red);
    expect(judged({ tonight: [losing(40)], accepted: [losing(40), losing(40)] })).to.deep.equal(red);
  });

  it('is then known, up to twice its size', () => {
    const byHand = [losing(40), losing(10)];
    expect(judged({ byHand, tonight: [losing(80)] })).to.deep.equal([
      'unchanged',
      'known: 80 acknowledged writes lost in 1 run (accepted: 40 per run)',
    ]);
    expect(judged({ byHand, tonight: [losing(81)] })).to.deep.equal([
      'regressed',
      'regression: 81 acknowledged writes lost in 1 run, more than twice the known 40 per run',
    ]);
  });

  it('is known on another kind of host, but not with other settings', () => {
    const byHand = [losing(40)];
    const elsewhere = { ...losing(40), hostClass: 'kvm / other / 8 cores' };
    expect(judged({ byHand, tonight: [elsewhere] })[0]).to.equal('first-night');
    expect(judged({ byHand, tonight: [{ ...losing(40), ...otherSettings }] })).to.deep.equal([
      'regressed',
      'regression: 40 acknowledged writes lost in 1 run; a loss is known only with other settings',
    ]);
  });

  it('has separate limits for lost and damaged writes', () => {
    const byHand = [{ ...losing(0), damaged: 3 }];
    expect(judged({ byHand, tonight: [{ ...losing(0), damaged: 6 }] })).to.deep.equal([
      'first-night',
      'known: 6 acknowledged writes damaged in 1 run (accepted: 0 lost and 3 damaged per run)',
    ]);
    expect(judged({ byHand, tonight: [losing(1)] })).to.deep.equal([
      'regressed',
      'regression: 1 acknowledged write lost in 1 run; the known failure damages writes, but loses none',
    ]);
  });
});

describe('a failed check that is on no list', () => {
  const split = failing('never-two-active');
  const passes = Array.from({ length: 9 }, (): Harm => ({}));
  const fiveSplits = Array.from({ length: 5 }, () => split);

  it('is a regression in a first night', () => {
    expect(judged({ tonight: [split] })).to.deep.equal([
      'regressed',
      'regression: never-two-active failed in 1 of 1 run; nobody has accepted this failure',
    ]);
  });

  it('is a regression although it failed in runs that were accepted automatically', () => {
    expect(judged({ accepted: [split, split], tonight: [split] })).to.deep.equal([
      'regressed',
      'regression: never-two-active failed in 1 of 1 run; this also happened in 2 of 2 earlier runs, but nobody has accepted it',
    ]);
    expect(judged({ accepted: [split, ...passes], tonight: [split, ...passes] })[0]).to.equal('regressed');
  });

  it('is a regression in a run that is not compared, because it was made on another kind of host', () => {
    const elsewhere = { ...split, hostClass: 'kvm / other / 8 cores' };
    expect(judged({ tonight: [{}, {}, elsewhere] })[0]).to.equal('regressed');
  });

  it('is known once a person has accepted it, also on another kind of host', () => {
    const known = 'known: never-two-active failed (accepted)';
    expect(judged({ byHand: [split, split], tonight: [split] })).to.deep.equal(['unchanged', known]);
    const elsewhere = { ...split, hostClass: 'kvm / other / 8 cores' };
    expect(judged({ byHand: [split], tonight: [elsewhere] })).to.deep.equal(['first-night', known]);
  });

  it('has a notice with its rates if it was accepted, and also passed', () => {
    expect(judged({ byHand: [split], accepted: passes, tonight: fiveSplits })).to.deep.equal([
      'unchanged',
      'notice: never-two-active failed in 5 of 5 runs; it also failed in 1 of 10 accepted runs',
      'known: never-two-active failed (accepted)',
    ]);
  });

  it('is not covered by the acceptance of another check', () => {
    const tonight = [failing('never-two-active', 'replicas-identical')];
    expect(judged({ byHand: [split, split], tonight })).to.deep.equal([
      'regressed',
      'regression: replicas-identical failed in 1 of 1 run; this happened in none of 2 accepted runs',
      'known: never-two-active failed (accepted)',
    ]);
  });

  it('is not covered by an acceptance with other settings', () => {
    expect(judged({ byHand: [split], tonight: [{ ...split, ...otherSettings }] })).to.deep.equal([
      'regressed',
      'regression: never-two-active failed in 1 of 1 run; this failure was accepted only with other settings',
    ]);
  });

  it('is not covered by an acceptance of other errors', () => {
    const withErrors = (errors: RunSummary['errors']): Harm => ({
      ...failing('no-failed-operation'),
      errors,
    });
    const byHand = [withErrors({ EIO: 1 })];
    expect(judged({ byHand, tonight: [withErrors({ EIO: 9 })] })[0]).to.equal('first-night');
    expect(judged({ byHand, tonight: [withErrors({ EIO: 1, ESTALE: 1 })] })).to.deep.equal([
      'regressed',
      'regression: no-failed-operation failed with ESTALE in 1 of 1 run; it was accepted only with other errors',
    ]);
  });
});
