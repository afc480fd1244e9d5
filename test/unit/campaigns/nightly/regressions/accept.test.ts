import { expect } from 'chai';
import type { Baseline } from '../../../../../lab/results/nights/baseline.ts';
import type { CellJudgement, Judgement, NightFinding } from '../../../../../lab/results/nights/judgement.ts';
import {
  acceptNight,
  historyOf,
  resetBaseline,
  type Acceptance,
} from '../../../../../lab/campaigns/nightly/regressions/accept.ts';
import { judgeNight } from '../../../../../lab/campaigns/nightly/regressions/judge-night.ts';
import type { RunSummary } from '../../../../../lab/results/run-summary.ts';
import { emptyBaseline } from '../../../../../lab/store/baseline-file.ts';
import { key, nightWith, runsOf } from './night-of.ts';

const stalls = [28.1, 28.5, 28.3];
const tonight = runsOf('tonight', stalls);
const hostClass = tonight[0]?.hostClass ?? '';

function idsOf(runs: readonly RunSummary[] | undefined): string[] | undefined {
  return runs?.map(({ id }) => id);
}

const before: Baseline = {
  schema: 2,
  cells: {
    [key]: {
      [hostClass]: {
        runs: ['old-1', 'old-2'],
        anchor: ['old-1', 'old-2'],
        byHand: [],
        last: { night: 'old', by: 'unchanged' },
      },
      'kvm / other': {
        runs: ['kvm-1'],
        anchor: ['kvm-1'],
        byHand: ['kvm-1'],
        last: { night: 'kvm', by: 'hand' },
      },
    },
  },
};

function accepted(
  by: 'hand' | 'unchanged',
  verdict: CellJudgement['verdict'],
  { baseline = before, runs = tonight, creeps = false } = {},
): Acceptance {
  const { night, ...asked } = nightWith(runs);
  const judged = judgeNight({ night, ...asked });
  const creep: NightFinding = { kind: 'slower', weight: 'notice', message: 'it creeps', runs: [] };
  const judgement: Judgement = {
    ...judged,
    verdict: verdict === 'regressed' ? 'regressed' : 'unchanged',
    cells: judged.cells.map((cell) => ({ ...cell, verdict, findings: creeps ? [creep] : [] })),
  };
  return acceptNight({ baseline, night, runs, judgement, by });
}

function entry({ baseline }: Acceptance): Baseline['cells'][string][string] | undefined {
  return baseline.cells[key]?.[hostClass];
}

describe('accepting a night', () => {
  it('adds what is as before to its kind of host, and touches no other', () => {
    const acceptance = accepted('unchanged', 'unchanged');
    expect(entry(acceptance)).to.deep.equal({
      runs: ['old-1', 'old-2', 'tonight-1', 'tonight-2', 'tonight-3'],
      anchor: ['old-1', 'old-2', 'tonight-1', 'tonight-2', 'tonight-3'],
      byHand: [],
      last: { night: 'tonight', by: 'unchanged' },
    });
    expect(acceptance.baseline.cells[key]?.['kvm / other']).to.deep.equal(before.cells[key]?.['kvm / other']);
    expect(before.cells[key]?.[hostClass]?.runs).to.have.length(2);
  });

  it('counts once what is accepted twice', () => {
    const { baseline } = accepted('unchanged', 'unchanged');
    expect(entry(accepted('unchanged', 'unchanged', { baseline }))).to.deep.equal(
      baseline.cells[key]?.[hostClass],
    );
  });

  it('takes by itself nothing that is worse, better or creeps', () => {
    for (const verdict of ['regressed', 'improved'] as const) {
      const acceptance = accepted('unchanged', verdict);
      expect(acceptance.baseline).to.deep.equal(before);
    }
    const creeping = accepted('unchanged', 'unchanged', { creeps: true });
    expect(creeping.baseline).to.deep.equal(before);
  });

  it('begins a cell anew by hand where it is not as before, and adds to it where it is', () => {
    const anew = accepted('hand', 'regressed');
    expect(anew.accepted).to.deep.equal([
      { cell: key, runs: 3, afresh: true, largestLoss: 0, failedChecks: [] },
    ]);
    expect(entry(anew)?.runs).to.deep.equal(['tonight-1', 'tonight-2', 'tonight-3']);
    const added = accepted('hand', 'unchanged');
    expect(entry(added)?.runs).to.have.length(5);
    expect(entry(added)?.anchor).to.deep.equal(['tonight-1', 'tonight-2', 'tonight-3']);
  });

  it('leaves out runs of which nobody can tell', () => {
    const acceptance = accepted('hand', 'unknown', {
      runs: runsOf('tonight', stalls, { verdict: 'unknown' }),
    });
    expect(acceptance.left.map(({ cell }) => cell)).to.deep.equal([key]);
    expect(acceptance.baseline).to.deep.equal(before);
  });

  it('keeps what a person accepted as the anchor, and no more runs than twice the history', () => {
    let { baseline } = accepted('hand', 'regressed');
    for (let i = 0; i < 60; i++)
      ({ baseline } = accepted('unchanged', 'unchanged', {
        baseline,
        runs: runsOf(`n${i}`, stalls),
      }));
    const kept = baseline.cells[key]?.[hostClass];
    expect(kept?.runs).to.have.length(100);
    expect(kept?.runs.at(-1)).to.equal('n59-3');
    expect(kept?.anchor).to.have.length(10);
    expect(kept?.anchor.slice(0, 3)).to.deep.equal(['tonight-1', 'tonight-2', 'tonight-3']);
  });
});

describe('the history', () => {
  const old = runsOf('old', [28, 29]);
  const { baseline } = accepted('unchanged', 'unchanged');

  it('is the accepted runs in the order of the store, whatever clocks said', () => {
    const runs = [...tonight.map((run) => ({ ...run, startedAt: '2001-01-01T00:00:00.000Z' })), ...old];
    expect(idsOf(historyOf({ baseline, runs }).get(key))).to.deep.equal([
      'tonight-1',
      'tonight-2',
      'tonight-3',
      'old-1',
      'old-2',
    ]);
    expect(idsOf(historyOf({ baseline: before, runs }, 'anchor').get(key))).to.deep.equal(['old-1', 'old-2']);
  });

  it('has only runs that were accepted for their own kind of host', () => {
    const kvm = runsOf('kvm', [9], { hostClass: 'kvm / other' });
    const runs = [...old, ...kvm];
    const wrong = runs.map((run) => ({ ...run, hostClass: 'kvm / other' }));
    expect(idsOf(historyOf({ baseline: before, runs: wrong }).get(key))).to.deep.equal(['kvm-1']);
  });

  it('is what was there before a night, where that is asked for', () => {
    const runs = [...old, ...tonight];
    expect(idsOf(historyOf({ baseline, runs, before: 'tonight' }).get(key))).to.deep.equal([
      'old-1',
      'old-2',
    ]);
    expect(historyOf({ baseline, runs: tonight, before: 'tonight' }).size).to.equal(0);
  });

  it('is forgotten by cell, or as a whole', () => {
    expect(resetBaseline(before, key).cells).to.deep.equal({});
    expect(resetBaseline(before, 'another').cells).to.deep.equal(before.cells);
    expect(resetBaseline(before)).to.deep.equal(emptyBaseline);
  });
});
