import { expect } from 'chai';
import {
  ensureSameHost,
  nightToResume,
  seedOfNight,
} from '../../../../lab/campaigns/nightly/prepare-night.ts';
import { failedCells } from '../../../../lab/results/nights/night.ts';
import { HostError, UsageError } from '../../../../lab/util/errors.ts';
import { exampleCell, exampleNight } from '../../../fixtures/night-plans.ts';

describe('the night that is resumed', () => {
  const nights = [
    exampleNight([], { id: 'night-1' }),
    exampleNight([], { id: 'night-2' }),
    exampleNight([], { id: 'night-3', endedAt: '2026-11-22T05:00:00.000Z' }),
  ];

  it('is the newest that is unfinished, or the one that is named', () => {
    expect(nightToResume(nights, undefined).id).to.equal('night-2');
    expect(nightToResume(nights, 'night-3').id).to.equal('night-3');
  });

  it('is none where all are finished, or none has that name', () => {
    expect(() => nightToResume(nights.slice(2), undefined)).to.throw(UsageError);
    expect(() => nightToResume(nights, 'night-9')).to.throw(UsageError, 'night-9');
    expect(() => nightToResume([], 'night-9')).to.throw(UsageError);
  });

  it('goes on where it was begun, or anywhere as long as it has run nothing', () => {
    const attempts = [{ cell: 'a/x', repeat: 1, attempt: 1, run: 'r', outcome: 'measured' as const }];
    ensureSameHost(exampleNight([]), 'another');
    ensureSameHost(exampleNight([], { attempts }), exampleNight([]).hostClass);
    expect(() => {
      ensureSameHost(exampleNight([], { attempts }), 'another');
    }).to.throw(HostError, 'another');
  });
});

describe('the cells that lab nightly --failed repeats', () => {
  const cells = ['passed', 'failed', 'broken', 'mended', 'skipped'].map((name) => exampleCell('s', name));
  const attempt = (scenario: string, run: string, outcome: 'measured' | 'infrastructure', number = 1) => ({
    cell: `s/${scenario}`,
    repeat: 1,
    attempt: number,
    run,
    outcome,
  });

  it('had a run that did not pass, or none that could be measured', () => {
    const attempts = [
      attempt('passed', 'r1', 'measured'),
      attempt('failed', 'r2', 'measured'),
      attempt('broken', 'r3', 'infrastructure'),
      attempt('mended', 'r4', 'infrastructure'),
      attempt('mended', 'r5', 'measured', 2),
    ];
    const runs = (['pass', 'fail', 'unknown', 'unknown', 'pass'] as const).map((verdict, i) => ({
      id: `r${i + 1}`,
      verdict,
    }));
    expect(failedCells({ cells, attempts }, runs).map(({ scenario }) => scenario)).to.deep.equal([
      'failed',
      'broken',
    ]);
    const withoutRecords = failedCells({ cells, attempts }, []).map(({ key }) => key);
    expect(withoutRecords).to.have.members([...new Set(attempts.map(({ cell }) => cell))]);
  });
});

describe('the seed of a night that nobody chose', () => {
  it('is the same every night in virtual time, else another one', () => {
    const virtual = { mayRunInVirtualTime: true };
    const real = { mayRunInVirtualTime: false };
    expect(seedOfNight(virtual)).to.equal(seedOfNight(virtual));
    expect(seedOfNight(real)).not.to.equal(seedOfNight(real));
  });
});
