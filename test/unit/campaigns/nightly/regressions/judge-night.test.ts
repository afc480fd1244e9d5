import { expect } from 'chai';
import {
  Judgement,
  Rules,
  type CellJudgement,
  type NightFinding,
} from '../../../../../lab/results/nights/judgement.ts';
import {
  extraRunsNeeded,
  judgeNight,
  type JudgeInput,
} from '../../../../../lab/campaigns/nightly/regressions/judge-night.ts';
import { runsWithOtherVersions } from '../../../../../lab/campaigns/nightly/regressions/suspects.ts';
import type { RunSummary } from '../../../../../lab/results/run-summary.ts';
import { expectGolden } from '../../../../golden.ts';
import { acceptedByHand, key, nightOf, nightWith, runsOf, usualStalls } from './night-of.ts';

const asBefore = [28.2, 28.7, 27.8, 28.5, 28.1];
const slower = [38.2, 38.9, 37.8, 38.5, 38.1];

function cellOf(judged: JudgeInput): CellJudgement {
  const [cell] = judgeNight(judged).cells;
  if (cell === undefined) throw new Error('no cell was judged');
  return cell;
}

function finding(judged: JudgeInput, kind: NightFinding['kind']): NightFinding | undefined {
  return cellOf(judged).findings.find((each) => each.kind === kind);
}

function withPhases(runs: RunSummary[], detect: number): RunSummary[] {
  return runs.map((run) => ({
    ...run,
    phases: [
      { name: 'detect', seconds: detect, governedBy: 'deadtime' },
      { name: 'mount', seconds: 2, governedBy: null },
    ],
  }));
}

describe('a night that is as before', () => {
  it('is unchanged', () => {
    const judgement = judgeNight(nightWith(runsOf('tonight', asBefore)));
    expect(Judgement.parse(judgement).verdict).to.equal('unchanged');
    expect(judgement.cells[0]).to.include({ verdict: 'unchanged', phase: null });
  });

  it('is unchanged where it fails as a person has accepted', () => {
    const failing: Partial<RunSummary> = {
      verdict: 'fail',
      failed: [{ name: 'never-two-active', verdict: 'fail', message: 'two' }],
    };
    const judged = nightWith(
      runsOf('tonight', asBefore, failing),
      acceptedByHand(runsOf('before', usualStalls, failing)),
    );
    expect(judgeNight(judged).verdict).to.equal('unchanged');
  });
});

describe('a cell that always fails', () => {
  const failing = (...more: RunSummary['failed']): Partial<RunSummary> => ({
    verdict: 'fail',
    failed: [{ name: 'redundancy-restored', verdict: 'fail', message: '' }, ...more],
  });
  const verdictOf = (tonight: Partial<RunSummary>, ...history: RunSummary[][]) =>
    judgeNight(nightWith(runsOf('tonight', asBefore, tonight), acceptedByHand(history.flat()))).verdict;
  const usual = runsOf('before', usualStalls, failing());

  it('makes the night incomplete if its data is no longer verified', () => {
    const unverified = failing({ name: 'no-acknowledged-write-lost', verdict: 'unknown', message: '' });
    expect(verdictOf(unverified, usual)).to.equal('incomplete');
    expect(verdictOf(unverified, usual, runsOf('once', [28], unverified))).to.equal('unchanged');
  });
});

describe('a night that lacks one of its records', () => {
  it('is incomplete, because that run may have lost writes', () => {
    const tonight = runsOf('tonight', asBefore);
    expect(judgeNight(nightWith(tonight, { runs: tonight.slice(1) })).verdict).to.equal('incomplete');
  });
});

describe('a stall that has shifted', () => {
  it('is a regression with the phase that grew, the setting and the change', () => {
    const tonight = withPhases(runsOf('tonight', slower), 20);
    const history = new Map([[key, withPhases(runsOf('before', usualStalls), 10)]]);
    const settings = { ...tonight[0]?.settings, deadtime: 30 };
    const judgement = judgeNight(
      nightWith(
        tonight.map((run) => ({ ...run, settings })),
        { history },
      ),
    );
    expect(judgement.verdict).to.equal('regressed');
    expect(judgement.cells[0]?.phase).to.deep.equal({
      name: 'detect',
      beforeSeconds: 10,
      nowSeconds: 20,
      governedBy: 'deadtime=30',
    });
  });

  it('is an improvement downwards', () => {
    const judged = nightWith(runsOf('tonight', [18.2, 18.9, 17.8, 18.5, 18.1]));
    expect(cellOf(judged)).to.include({ verdict: 'improved' });
    expect(judgeNight(judged)).to.include({ verdict: 'unchanged' });
  });

  it('is none where it is too small to matter, be it ever so sure', () => {
    const sure = usualStalls.map((stall) => stall + 1.7);
    expect(cellOf(nightWith(runsOf('tonight', sure))).verdict).to.equal('unchanged');
    const short = nightWith(runsOf('tonight', [1.4, 1.41, 1.42, 1.43, 1.44]), {
      history: new Map([[key, runsOf('before', [1, 1.01, 1.02, 1.03, 1.04, 1.05])]]),
    });
    expect(cellOf(short)).to.include({ verdict: 'unchanged' });
  });

  it('is none where the runs scatter as much themselves', () => {
    const wild = nightWith(runsOf('tonight', [30, 55, 41, 25, 60]), {
      history: new Map([[key, runsOf('before', [20, 50, 31, 24, 58, 36, 44, 22])]]),
    });
    expect(cellOf(wild).shift?.share).to.be.above(0.1);
    expect(cellOf(wild).verdict).to.equal('unchanged');
  });

  it('is found with two runs against two where it is large', () => {
    const judged = (stalls: number[]): JudgeInput =>
      nightWith(runsOf('tonight', stalls), { history: new Map([[key, runsOf('before', [28.1, 28.9])]]) });
    expect(cellOf(judged([48.3, 48.9])).verdict).to.equal('regressed');
    expect(cellOf(judged([28.3, 29.4])).verdict).to.equal('unchanged');
  });

  it('is judged in other windows too, by their names', () => {
    const failback = (seconds: number): Partial<RunSummary> => ({
      windows: [{ name: 'failback', stallSeconds: seconds, phases: [] }],
    });
    const judged = nightWith(
      runsOf('tonight', asBefore).map((run, i) => ({ ...run, ...failback(21 + i / 10) })),
      {
        history: new Map([
          [key, runsOf('before', usualStalls).map((run, i) => ({ ...run, ...failback(15 + i / 10) }))],
        ]),
      },
    );
    expect(finding(judged, 'slower')?.message).to.contain('failback');
    expect(cellOf(judged).verdict).to.equal('regressed');
  });
});

describe('what is compared', () => {
  it('is never another kind of host', () => {
    const history = new Map([[key, runsOf('before', usualStalls, { hostClass: 'kvm / other / 8 cores' })]]);
    const cell = cellOf(nightWith(runsOf('tonight', slower), { history }));
    expect(cell).to.include({ verdict: 'first-night' });
    expect(cell.before).to.deep.equal([]);
    const mixed = runsOf('tonight', asBefore).map((run, i) =>
      i === 0 ? { ...run, stallSeconds: 99, hostClass: 'kvm / other / 8 cores' } : run,
    );
    expect(cellOf(nightWith(mixed)).now).not.to.include(99);
    expect(finding(nightWith(mixed), 'infrastructure')?.message).to.contain('kvm / other / 8 cores');
    const failed = [{ name: 'no-acknowledged-write-lost', verdict: 'fail' as const, message: '' }];
    const lossy = mixed.map((run, i) =>
      i === 0 ? { ...run, verdict: 'fail' as const, failed, lost: 3 } : run,
    );
    expect(cellOf(nightWith(lossy)).verdict).to.equal('regressed');
  });

  it('is neither the night itself, nor another cell, nor a run of which nobody can tell', () => {
    const history = [
      ...runsOf('tonight', slower),
      ...runsOf('other', slower, { scenario: 'link-flap' }),
      ...runsOf('unknown', slower, { verdict: 'unknown' }),
    ];
    expect(
      cellOf(nightWith(runsOf('tonight', slower), { history: new Map([[key, history]]) })).before,
    ).to.deep.equal([]);
  });

  it('is the newest runs, as many as the rules say', () => {
    const rules = Rules.parse({ mostHistory: 3 });
    expect(cellOf(nightWith(runsOf('tonight', asBefore), { rules })).before).to.deep.equal(
      usualStalls.slice(-3),
    );
  });
});

describe('verdicts, errors and losses', () => {
  const failed = (name: string): Partial<RunSummary> => ({
    verdict: 'fail',
    failed: [{ name, verdict: 'fail', message: '' }],
  });
  const oneWith = (changes: Partial<RunSummary>): RunSummary[] =>
    runsOf('tonight', asBefore).map((run, i) => (i === 2 ? { ...run, ...changes } : run));

  it('condemn a loss, also without a history', () => {
    const lossy = oneWith({ ...failed('no-acknowledged-write-lost'), lost: 3, damaged: 1 });
    for (const judged of [nightWith(lossy), nightWith(lossy, { history: new Map() })]) {
      expect(finding(judged, 'lost-write')).to.deep.include({
        weight: 'regression',
        runs: ['tonight-3'],
      });
      expect(judgeNight(judged).verdict).to.equal('regressed');
    }
  });

  it('condemn a lost lock, whatever the earlier runs show', () => {
    const judged = nightWith(oneWith({ lock: 'lost' }));
    for (const lock of ['kept', 'none', 'lost', null] as const) {
      const history = new Map([[key, runsOf('before', usualStalls, { lock })]]);
      expect(finding({ ...judged, history }, 'lost-lock')).to.deep.include({
        weight: 'regression',
        runs: ['tonight-3'],
      });
    }
    expect(finding(nightWith(oneWith({ lock: 'unknown' })), 'lost-lock')).to.equal(undefined);
  });

  it('condemn an errno that no accepted run had, unless it is ignored', () => {
    const judged = nightWith(oneWith({ errors: { EIO: 7 } }));
    expect(finding(judged, 'new-error')?.runs).to.deep.equal(['tonight-3']);
    expect(cellOf(judged).verdict).to.equal('regressed');
    const rules = Rules.parse({ ignoredErrors: ['EIO'] });
    expect(finding({ ...judged, rules }, 'new-error')).to.equal(undefined);
    const history = new Map([[key, runsOf('before', usualStalls, { errors: { EIO: 1 } })]]);
    expect(finding({ ...judged, history }, 'new-error')).to.equal(undefined);
  });

  it('condemn the first fail, and a check that never failed before', () => {
    const judged = nightWith(oneWith(failed('never-two-active')));
    expect(finding(judged, 'verdict-rate')).to.deep.include({
      weight: 'regression',
      runs: ['tonight-3'],
    });
    const history = new Map([[key, runsOf('before', usualStalls, failed('stall-within-budget'))]]);
    expect(finding({ ...judged, history }, 'verdict-rate')?.message).to.contain('never-two-active');
  });

  it('are an improvement if far fewer runs fail', () => {
    const history = acceptedByHand(runsOf('before', usualStalls, failed('stall-within-budget')));
    expect(finding(nightWith(runsOf('tonight', asBefore), history), 'verdict-rate')).to.include({
      weight: 'improvement',
      message: '0 of 5 runs failed, compared with 10 of 10 accepted runs',
    });
  });

  it('do not count errors that are ignored', () => {
    const judged = nightWith(oneWith({ ...failed('no-failed-operation'), errors: { EIO: 7 } }), {
      rules: Rules.parse({ ignoredErrors: ['EIO'] }),
    });
    expect(cellOf(judged).verdict).to.equal('unchanged');
  });

  it('do not take an ignored error for an improvement', () => {
    const withError = { ...failed('no-failed-operation'), errors: { EIO: 7 } };
    const judged = nightWith(runsOf('tonight', usualStalls, withError), {
      rules: Rules.parse({ ignoredErrors: ['EIO'] }),
      history: new Map([[key, runsOf('before', usualStalls, withError)]]),
    });
    expect(cellOf(judged).verdict).to.equal('unchanged');
  });

  it('take unknown for no pass', () => {
    const judged = nightWith(runsOf('tonight', asBefore, { verdict: 'unknown' }));
    expect(cellOf(judged)).to.deep.include({ verdict: 'unknown', now: [] });
    expect(judgeNight(judged).verdict).to.equal('incomplete');
  });
});

describe('a night that is not whole', () => {
  it('counts tries that broke apart, whatever they measured', () => {
    const tonight = runsOf('tonight', [...asBefore, 99]);
    const judged = nightWith(tonight);
    const last = judged.night.attempts.at(-1);
    if (last !== undefined) last.outcome = 'infrastructure';
    expect(cellOf(judged).now).to.deep.equal(asBefore);
    expect(finding(judged, 'infrastructure')).to.deep.include({ weight: 'notice', runs: ['tonight-6'] });
  });

  it('is incomplete where a cell was left out, with the reason', () => {
    const night = nightOf([]);
    night.leftOut.push({ cell: key, repeats: 5, why: 'the budget of 4 h' });
    const judged = nightWith([], { night });
    expect(cellOf(judged).verdict).to.equal('not-run');
    expect(finding(judged, 'not-run')?.message).to.contain('the budget of 4 h');
    expect(judgeNight(judged).verdict).to.equal('incomplete');
  });

  it('is incomplete where it was killed, and regressed all the same', () => {
    const judged = (stalls: number[]): JudgeInput => {
      const tonight = runsOf('tonight', stalls);
      return nightWith(tonight, { night: { ...nightOf(tonight), endedAt: null } });
    };
    expect(judgeNight(judged(asBefore)).verdict).to.equal('incomplete');
    expect(judgeNight(judged(slower)).verdict).to.equal('regressed');
  });

  it('is a first night without a history', () => {
    const judged = nightWith(runsOf('tonight', asBefore), { history: new Map() });
    expect(judgeNight(judged).verdict).to.equal('first-night');
  });
});

describe('suspects', () => {
  it('are changed settings and packages', () => {
    const tonight = runsOf('tonight', asBefore, { versionsDigest: 'new' });
    const asked: string[] = [];
    const judged = nightWith(tonight, {
      versionsOf: (run) => {
        asked.push(run);
        const version = run.startsWith('tonight') ? '9.22' : '9.15';
        return { nfs01: { 'drbd-utils': version, heartbeat: '3.0.6' }, nfs02: { 'drbd-utils': version } };
      },
    });
    expect(cellOf(judged).suspects).to.deep.equal(['package drbd-utils on nfs01, nfs02: 9.15 -> 9.22']);
    expect(runsWithOtherVersions(judged)).to.deep.equal(asked);
    expect(cellOf({ ...judged, versionsOf: () => undefined }).suspects).to.have.length(1);
  });

  it('are none where nothing changed, and no record is asked for', () => {
    const judged = nightWith(runsOf('tonight', slower), {
      versionsOf: () => {
        throw new Error('nobody should ask');
      },
    });
    expect(cellOf(judged).suspects).to.deep.equal([]);
    expect(runsWithOtherVersions(judged)).to.deep.equal([]);
  });
});

describe('a slow creep', () => {
  const anchor = runsOf('anchor', usualStalls);
  const crept = runsOf(
    'crept',
    usualStalls.map((stall) => stall * 1.14),
  );
  const judged = nightWith(
    runsOf(
      'tonight',
      asBefore.map((stall) => stall * 1.17),
    ),
    {
      history: new Map([[key, crept]]),
    },
  );

  it('is told when it has left what a person accepted', () => {
    const found = finding({ ...judged, anchors: new Map([[key, anchor]]) }, 'slower');
    expect(found?.weight).to.equal('notice');
    expect(cellOf({ ...judged, anchors: new Map([[key, anchor]]) }).verdict).to.equal('unchanged');
  });

  it('is none against an anchor like the history', () => {
    expect(finding({ ...judged, anchors: new Map([[key, crept]]) }, 'slower')).to.equal(undefined);
  });
});

describe('confirmations', () => {
  const mild = [30.4, 31.3, 30.9, 29.5, 31.6];

  it('are asked for where it is suspicious and not certain', () => {
    expect(extraRunsNeeded(nightWith(runsOf('tonight', mild)))).to.deep.equal([{ cell: key, repeats: 5 }]);
    expect(extraRunsNeeded(nightWith(runsOf('tonight', asBefore)))).to.deep.equal([]);
    expect(extraRunsNeeded(nightWith(runsOf('tonight', [68, 69, 68, 70, 68])))).to.deep.equal([]);
  });

  it('end with what the rules allow', () => {
    const tonight = runsOf('tonight', [...mild, ...mild, ...mild]);
    const judged = nightWith(tonight, { night: nightOf(tonight, 5) });
    const allowing = (confirmRepeats: number): number | undefined =>
      extraRunsNeeded({ ...judged, rules: Rules.parse({ confirmRepeats }) })[0]?.repeats;
    expect([allowing(0), allowing(10), allowing(12), allowing(40)]).to.deep.equal([
      undefined,
      undefined,
      2,
      5,
    ]);
  });

  it('of no cells is incomplete, but for a part of a night that has nothing to run', () => {
    const empty = { ...nightOf([]), cells: [] };
    const whole = judgeNight(nightWith([], { night: empty }));
    expect(whole.verdict).to.equal('incomplete');
    const part = judgeNight(nightWith([], { night: { ...empty, shard: { index: 3, of: 3 } } }));
    expect(part.verdict).to.equal('unchanged');
  });
});

describe('the words of a judgement', () => {
  const failing: Partial<RunSummary> = {
    verdict: 'fail',
    failed: [{ name: 'never-two-active', verdict: 'fail', message: 'two' }],
  };
  const first = (changes: Partial<RunSummary>): JudgeInput =>
    nightWith(runsOf('tonight', asBefore).map((run, i) => (i === 0 ? { ...run, ...changes } : run)));
  const faster = asBefore.map((stall) => stall - 10);
  const deadtime = { ...runsOf('', [1])[0]?.settings, deadtime: 30 };
  const skipped = { ...nightOf([]), leftOut: [{ cell: key, repeats: 5, why: 'no time left' }] };
  const nights: Record<string, JudgeInput> = {
    'as before': nightWith(runsOf('tonight', asBefore)),
    slower: nightWith(
      withPhases(runsOf('tonight', slower), 20).map((run) => ({ ...run, settings: deadtime })),
      { history: new Map([[key, withPhases(runsOf('before', usualStalls), 10)]]) },
    ),
    faster: nightWith(runsOf('tonight', faster)),
    'slower over many nights': nightWith(runsOf('tonight', slower), {
      history: new Map([[key, runsOf('before', slower)]]),
      anchors: new Map([[key, runsOf('anchor', usualStalls)]]),
    }),
    'lost writes': first({ lost: 3, damaged: 1, ...failing }),
    'lost lock': first({ lock: 'lost' }),
    'new error': first({ errors: { EIO: 7 } }),
    'outside the prediction': first({ predicted: { fromSeconds: 10, toSeconds: 20 } }),
    'another kind of host': first({ hostClass: 'kvm / other / 8 cores' }),
    unknown: nightWith(runsOf('tonight', asBefore, { verdict: 'unknown' })),
    'first night with failed runs': nightWith(runsOf('tonight', asBefore, failing), { history: new Map() }),
    skipped: nightWith([], { night: skipped }),
    interrupted: nightWith(runsOf('tonight', asBefore), {
      night: { ...nightOf(runsOf('tonight', asBefore)), endedAt: null },
    }),
    'empty part': nightWith([], { night: { ...nightOf([]), cells: [], shard: { index: 3, of: 3 } } }),
  };

  it('are those of the golden file', () => {
    const lines = Object.entries(nights).flatMap(([name, judged]) => {
      const { sentence, cells } = judgeNight(judged);
      const findings = cells.flatMap((cell) => cell.findings);
      return [
        `${name}: ${sentence}`,
        ...findings.map(({ weight, kind, message }) => `  ${weight}, ${kind}: ${message}`),
      ];
    });
    expectGolden('judgement.txt', `${lines.join('\n')}\n`);
  });
});
