import { expect } from 'chai';
import {
  extraRunsNeeded,
  judgeNight,
  type JudgeInput,
} from '../../../../../lab/campaigns/nightly/regressions/judge-night.ts';
import { verdictSentence } from '../../../../../lab/campaigns/nightly/regressions/sentence.ts';
import { Judgement } from '../../../../../lab/results/nights/judgement.ts';
import type { RunSummary } from '../../../../../lab/results/run-summary.ts';
import { recordWithSecondService } from '../../../../fixtures/bad-records.ts';
import { summaryOf, versionsOfRun, versionsDigest } from '../../../../../lab/results/summarise.ts';
import { key, nightWith, runsOf, usualStalls } from './night-of.ts';

/** Two repeats in virtual time. Everything after the detection takes 2 s. */
function repeats(night: string, detect: readonly number[], changes: Partial<RunSummary> = {}): RunSummary[] {
  return runsOf(
    night,
    detect.map((seconds) => seconds + 2),
  ).map((run, i) => ({
    ...run,
    hostClass: 'virtual',
    seed: 1,
    repeat: i + 1,
    phases: [
      { name: 'detect', seconds: detect[i] ?? null, governedBy: 'deadtime' },
      { name: 'mount', seconds: 2, governedBy: null },
    ],
    ...changes,
  }));
}

const before = repeats('before', [9.9, 10.4]);

function judged(tonight: readonly RunSummary[], changes: Partial<JudgeInput> = {}): Judgement {
  return Judgement.parse(judgeNight(nightWith(tonight, { history: new Map([[key, before]]), ...changes })));
}

describe('a night in virtual time', () => {
  it('is unchanged if every stall and phase is the same', () => {
    const judgement = judged(repeats('tonight', [9.9, 10.4]));
    expect(judgement.verdict).to.equal('unchanged');
    expect(judgement.cells[0]).to.deep.include({
      findings: [],
      shift: { seconds: 0, share: 0, pValue: null },
    });
    expect(judgement.sentence).to.contain('the same to the millisecond');
  });

  it('says if some runs have no counterpart, and finds no drift in them', () => {
    const judgement = judged(repeats('tonight', [9.9, 10.4, 30, 30, 30]), {
      anchors: new Map([[key, before]]),
    });
    expect(judgement.cells[0]?.findings).to.deep.equal([]);
    expect(judgement.sentence).to.contain('in the runs that have an accepted counterpart');
  });

  it('does not say that every stall is the same if one has become shorter', () => {
    expect(judged(repeats('tonight', [6.9, 7.4])).sentence).to.match(
      /except in improved cells, every.*; improved: /,
    );
  });

  it('names the run and the first phase that moved, and does not fail for 300 ms', () => {
    const { verdict, sentence, cells } = judged(repeats('tonight', [9.9, 10.7]));
    expect(verdict).to.equal('unchanged');
    const [finding] = cells[0]?.findings ?? [];
    expect(finding).to.deep.include({ kind: 'moved', weight: 'notice', runs: ['tonight-2'] });
    expect(finding?.message).to.match(/^run 2: detect failure 10\.700 s, was 10\.400 s \(\+300 ms\)/);
    expect(finding?.message).to.contain('lab itself has changed');
    expect(sentence).to.contain(`${key}: run 2: detect failure`);
  });

  it('does not blame the cluster for a longer stall if only lab observes it in another way', () => {
    const versionsOf = (run: string, qemu = '7.2') =>
      versionsOfRun({
        accelerator: 'virtual',
        host: run.startsWith('before') ? { qemu: '7.2' } : { qemu, observer: '2' },
        lab: null,
        versions: {},
      });
    const verdictWith = (qemu: string) =>
      judged(repeats('tonight', [19.9, 20.4], { versionsDigest: 'other' }), {
        versionsOf: (run) => versionsOf(run, qemu),
      }).verdict;
    expect([verdictWith('7.2'), verdictWith('10.0')]).to.deep.equal(['unchanged', 'regressed']);
  });

  it('names the version of QEMU if that differs', () => {
    const versionsOf = (qemu: string) =>
      versionsOfRun({ accelerator: 'virtual', host: { qemu }, lab: null, versions: {} });
    const versionsDigestOf = (qemu: string) => ({ versionsDigest: versionsDigest(versionsOf(qemu)) });
    const { sentence, cells } = judged(repeats('tonight', [10.2, 10.7], versionsDigestOf('10.0.2')), {
      history: new Map([[key, repeats('before', [9.9, 10.4], versionsDigestOf('7.2.22'))]]),
      versionsOf: (run) => versionsOf(run.startsWith('before') ? '7.2.22' : '10.0.2'),
    });
    const change = 'QEMU: 7.2.22 -> 10.0.2';
    expect(cells[0]?.suspects).to.deep.equal([change]);
    expect(sentence).to.contain('(+300 ms)').and.to.contain(change).and.not.to.contain('lab changed');
  });

  it('goes by the median if versions differ, because the cluster is then not quite the same', () => {
    const history = new Map([[key, repeats('before', [9.9, 10, 10.4])]]);
    const weightOf = (detect: readonly number[], changes: Partial<RunSummary>) =>
      judged(repeats('tonight', detect, changes), { history }).cells[0]?.findings[0]?.weight;
    const other = { versionsDigest: 'another' };
    expect(weightOf([9.9, 10, 13.4], {})).to.equal('regression');
    expect(weightOf([9.9, 10, 13.4], other)).to.equal('notice');
    expect(weightOf([12.9, 13, 13.4], other)).to.equal('regression');
  });

  it('has regressed or improved if a stall changed as much as the rules say, in any run', () => {
    const slower = judged(repeats('tonight', [9.9, 12.4]));
    expect([slower.verdict, slower.cells[0]?.findings[0]?.kind]).to.deep.equal(['regressed', 'slower']);
    expect(slower.sentence).to.contain('detect failure 12.400 s, was 10.400 s (+2000 ms)');
    expect(judged(repeats('tonight', [7.9, 8.4])).cells[0]?.verdict).to.equal('improved');
  });

  it('is compared from the second night on, also with a single run', () => {
    const [tonight] = repeats('tonight', [12.9]);
    const history = new Map([[key, before.slice(0, 1)]]);
    expect(judged(tonight === undefined ? [] : [tonight], { history }).verdict).to.equal('regressed');
  });

  it('is compared neither with other moments nor with nights in real time, nor are those with it', () => {
    expect(judged(repeats('tonight', [30, 30], { seed: 2 })).verdict).to.equal('first-night');
    const real = runsOf('real', usualStalls, { seed: 1, repeat: 1 });
    const history = new Map([[key, [...before, ...real]]]);
    expect(judged(repeats('tonight', [9.9, 10.4]), { history }).cells[0]?.before).to.deep.equal([11.9, 12.4]);
    expect(judged(runsOf('tonight', usualStalls), { history }).cells[0]?.before).to.deep.equal(usualStalls);
  });

  it('reports a stall that has grown since it was last accepted by hand', () => {
    const anchors = new Map([[key, repeats('anchor', [7, 7])]]);
    const { verdict, cells } = judged(repeats('tonight', [9.9, 10.4]), { anchors });
    expect(verdict).to.equal('unchanged');
    expect(cells[0]?.findings).to.have.length(1);
    expect(cells[0]?.findings[0]).to.include({ kind: 'slower', weight: 'notice' });
  });

  it('reports a failback that has grown slowly', () => {
    const failback = (night: string, stallSeconds: number) =>
      repeats(night, [9.9], { windows: [{ name: 'failback', stallSeconds, phases: [] }] });
    const { cells } = judged(failback('tonight', 8), {
      history: new Map([[key, failback('before', 8)]]),
      anchors: new Map([[key, failback('anchor', 4)]]),
    });
    expect(cells[0]?.findings.map(({ message }) => message)).to.deep.equal([
      'the stall in failback has grown slowly over several nights: 8.0 s, was 4.0 s when last accepted by hand or first measured (+100 %)',
    ]);
  });

  it('regresses if a second service stalls longer, and quotes that stall although another moved too', () => {
    const withWebStall = (night: string, seconds: number) => {
      const { windows, budgets } = summaryOf(recordWithSecondService(seconds), null);
      return repeats(night, [night === 'before' ? 9.9 : 9.898], { windows, budgets });
    };
    const history = new Map([[key, withWebStall('before', 3)]]);
    const { verdict, cells } = judged(withWebStall('tonight', 9), { history });
    expect(verdict).to.equal('regressed');
    expect(cells[0]?.findings[0]?.message).to.include('stall in failover (web) 9.000 s, was 3.000 s');
  });

  it('reports writes that were lost in an attempt that broke afterwards', () => {
    const broken = repeats('broken', [9.9], { verdict: 'unknown', broken: 'SSH failed', lost: 40 });
    const input = nightWith([...broken, ...repeats('tonight', [9.9])], { history: new Map([[key, before]]) });
    Object.assign(input.night.attempts[0] ?? {}, { outcome: 'infrastructure' });
    expect(judgeNight(input).cells[0]?.findings[0]).to.deep.include({
      kind: 'lost-write',
      weight: 'regression',
      runs: ['broken-1'],
    });
  });

  it('needs no further runs', () => {
    const history = new Map([[key, before]]);
    expect(extraRunsNeeded(nightWith(repeats('tonight', [11.2, 11.6]), { history }))).to.deep.equal([]);
  });
});

describe('a night in real time', () => {
  it('blames a new phase for a longer stall, not a known one that hardly changed', () => {
    const phase = (name: string, seconds: number) => ({ name, seconds, governedBy: null });
    const history = new Map([[key, runsOf('before', usualStalls, { phases: [phase('detect', 28)] })]]);
    const phases = [phase('detect', 28.1), phase('unexplained', 30)];
    const { cells } = judged(runsOf('tonight', [58, 58.1, 58.2, 58.3, 58.4], { phases }), { history });
    expect(cells[0]?.phase).to.include({ name: 'unexplained', beforeSeconds: 0, nowSeconds: 30 });
  });
});

describe('the first night after runs that saw less', () => {
  const older = { unseenLoss: 62, unseenOverlapMs: 250 };
  const history = new Map([[key, repeats('before', [9.9, 10.4], older)]]);
  const failing = (name: string, changes: Partial<RunSummary>) =>
    repeats('tonight', [9.9, 10.4], {
      verdict: 'fail',
      failed: [{ name, verdict: 'fail', message: '' }],
      ...changes,
    });

  it('names the new writer as the reason for other stalls', () => {
    const { verdict, cells } = judged(repeats('tonight', [29.9, 30.4]), { history });
    expect(verdict).to.equal('unchanged');
    expect(cells[0]?.suspects.join()).to.contain('NFS writer');
    expect(cells[0]?.findings[0]?.message).to.match(/this may be due to the new NFS writer of lab$/);
  });

  it('names the cell whose stall grew most, although that is only a notice', () => {
    const cells = [10, 90].flatMap((seconds) =>
      judged(repeats('tonight', [seconds, seconds]), { history }).cells.map((each) => ({
        ...each,
        cell: `cell-${seconds}`,
      })),
    );
    expect(verdictSentence('unchanged', cells, { finished: true, unusedBaselines: [] })).to.include(
      'cell-90: run 1',
    );
  });

  it('still finds longer stalls if a setting has changed, too', () => {
    const settings = { ...before[0]?.settings, deadtime: 30 };
    expect(judged(repeats('tonight', [29.9, 30.4], { settings }), { history }).verdict).to.equal('regressed');
  });

  for (const [check, small] of [
    ['no-acknowledged-write-lost', { lost: 62 }],
    ['never-two-active', { overlapMs: 250 }],
  ] as const)
    it(`regresses by a failure of ${check}, although they could not have seen it`, () => {
      expect(judged(failing(check, small), { history }).verdict).to.equal('regressed');
    });
});
