import { expect } from 'chai';
import { phases } from '../../../../lab/results/phases.ts';
import type { Prediction, RunRecord, Window } from '../../../../lab/results/record.ts';
import { explain } from '../../../../reports/run/explain.ts';
import { budgetSentences } from '../../../../reports/run/explain/budget.ts';
import { isSurprising, standingOf } from '../../../../reports/run/explain/prediction.ts';
import { renderExplanation } from '../../../../reports/run/explain/text.ts';
import { recordWithOpenStall } from '../../../fixtures/bad-records.ts';
import { event } from '../../../fakes/cluster-events.ts';
import { keptRecord, parseRecord } from '../../../fixtures/kept-records.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { reportRecords } from '../../../fixtures/report-records.ts';
import { expectGolden } from '../../../golden.ts';

const text = (record: RunRecord, width = 100) => renderExplanation(record, { colour: false, width });

/** The example record with its failover changed, and what is explained of it. */
function failover(change: (window: Window) => Partial<Window>, more: Partial<RunRecord> = {}) {
  const record = exampleRecord(more);
  const windows = record.windows.slice(0, 1).map((window) => ({ ...window, ...change(window) }));
  const [window] = explain({ ...record, windows }).windows;
  if (window === undefined) throw new Error('no window');
  return window;
}

/** A client whose writes failed: from, to, error. */
function failing(...failures: [startMs: number, endMs: number, error: string][]): RunRecord['clients'] {
  const startMs = failures.map(([from]) => from);
  const endMs = failures.map(([, to]) => to);
  const samples = {
    intervalMs: 100,
    dueMs: startMs,
    startMs,
    endMs,
    error: failures.map(([, , error]) => error),
  };
  return exampleRecord()
    .clients.slice(1)
    .map((client) => ({ ...client, samples }));
}

describe('lab explain', () => {
  it('reads like the golden file', () => {
    const records = {
      'format 4, a real run': parseRecord(keptRecord('schema-4-hard-halt'), 'schema-4'),
      'format 1': parseRecord(keptRecord('schema-1-hard-halt'), 'schema-1'),
      ...reportRecords,
    };
    const texts = Object.entries(records).map(([what, record]) => `### ${what}\n${text(record)}`);
    expectGolden('run/explain.txt', texts.join('\n'));
  });

  it('names the modelled hardware in virtual time, unless the record is from before', () => {
    const conditions = (host: RunRecord['host']): string =>
      explain(exampleRecord({ accelerator: 'virtual', host })).conditions.join(' ');
    expect(conditions({ mips: '500', flushMs: '0.05' })).to.include(
      'the CPU executed 500 million instructions per second, and a disk flush took 0.05 ms.',
    );
    expect(conditions({})).not.to.include('million');
  });

  it('does not rule out two active servers if the check could not', () => {
    const record = parseRecord(keptRecord('schema-7-hard-halt'), 'schema-7');
    const shown = (verdict: 'pass' | 'unknown') =>
      JSON.stringify(explain({ ...record, checks: record.checks.map((check) => ({ ...check, verdict })) }));
    expect(shown('pass')).to.include('were never active at the same time');
    expect(shown('unknown')).to.include('unknown whether the servers').and.not.include('never active');
  });

  it('does not deny the stall of another service', () => {
    const { lead } = failover(({ stalls, worst }) => ({
      stallSeconds: 0,
      stalls: stalls.map((stall) => ({ ...stall, seconds: stall.client === worst ? 0 : 60 })),
    }));
    expect(lead).to.equal('No write stalled on the main service.');
  });

  it('says that an unfinished stall may use more of its budget', () => {
    expect(explain(recordWithOpenStall()).windows[0]?.budget[0]).to.match(/, and had not ended\.$/);
  });

  it('keeps to its width, and contains no control character that a guest wrote', () => {
    const hostile = exampleRecord({ title: '\u001b[2J', scenario: '\u001b[2Jx' });
    for (const record of [...Object.values(reportRecords), hostile]) {
      const shown = text(record, 70);
      expect(shown.split('\n').filter((line) => line.length > 70)).to.deep.equal([]);
      expect(shown).not.to.match(/[^\P{Cc}\n]/u);
    }
  });
});

describe('the parts of an explained stall', () => {
  it('come in order and add up to it', () => {
    const { parts } = failover(() => ({}));
    expect(
      parts.map(({ phase, seconds, endsAfterSeconds }) => [phase, seconds, endsAfterSeconds]),
    ).to.deep.equal([
      ['detect', 9.104, 9.104],
      ['address', 1.862, 10.966],
      ['promote', 1.318, 12.284],
      ['mount', 2.24, 14.524],
      ['serve', 9.573, 24.097],
      ['reconnect', 4.315, 28.412],
    ]);
    expect(parts[0]).to.include({ governedBy: 'deadtime=10', event: 'nfs02 declares nfs01 dead' });
  });

  it('include a phase of a user’s own stack, by its name', () => {
    const { parts } = failover(({ phases }) => ({
      phases: phases.map((phase) => (phase.name === 'mount' ? { ...phase, name: 'thaw' } : phase)),
    }));
    expect(parts[3]).to.include({ phase: 'thaw', event: 'thaw ends' });
  });

  it('end with the time that no phase explains', () => {
    const { parts } = failover(({ phases }) => ({ phases: phases.slice(0, 2) }));
    expect(parts.at(-1)).to.include({ phase: 'not attributed', seconds: 17.446 });
  });

  it('blame a fault only if it lasted for the whole stall', () => {
    const { endMs = 0 } = exampleRecord().windows[0]?.stalls.find(({ client }) => client === 'sv02') ?? {};
    const cause = (liftedMs: number) =>
      failover(({ phases }) => ({ phases: phases.slice(-1) }), {
        events: [
          event(5, 'nfs01', 'fault-injected', 'delay'),
          event(liftedMs / 1000, 'nfs01', 'fault-lifted', 'delay'),
        ],
      }).parts[0]?.sentence;
    expect(cause(endMs - 100)).to.contain('while the fault lasts');
    expect(cause(6000)).to.contain('the cause of the stall is not known');
  });
});

describe('the budget of an explained stall', () => {
  const window = exampleRecord().windows[0] ?? expect.fail('no window');
  const withTerm = (name: string) => ({
    ...window,
    budget: { seconds: 30, terms: [{ name, seconds: 30, from: 'a timer', phases: ['detect'] }] },
  });

  it('comes from the settings, unless the user has set a limit', () => {
    expect(budgetSentences(withTerm('deadtime'))[0]).to.match(/^The settings allow a stall of up to 30 s/);
    expect(budgetSentences(withTerm('max-stall'))[0]).to.match(/^--max-stall allows a stall of up to 30 s/);
  });

  it('says that a phase without a length was not observed', () => {
    const phases = window.phases.map((each) => ({ ...each, seconds: null, includes: [] }));
    expect(budgetSentences({ ...withTerm('deadtime'), phases })[1]).to.contain(
      'took an unknown part (detect failure was not observed) of the 30 s allowed',
    );
  });
});

describe('errors during a stall', () => {
  const errors = (clients: RunRecord['clients']) => failover(() => ({}), { clients }).errors;
  const stretches = (clients: RunRecord['clients']) =>
    errors(clients).flatMap((sentence) => /\d+ writes? of \w+ failed with \w+/.exec(sentence)?.[0] ?? []);

  it('are reported by kind, even if the kinds alternate', () => {
    const clients = failing(
      [6000, 6001, 'ETIMEDOUT'],
      [6100, 6101, 'EIO'],
      [6200, 6201, 'ETIMEDOUT'],
      [6300, 6301, 'EIO'],
    );
    expect(stretches(clients)).to.deep.equal([
      '2 writes of sv02 failed with ETIMEDOUT',
      '2 writes of sv02 failed with EIO',
    ]);
  });

  it('are ignored outside the window', () => {
    expect(errors(failing([133_300, 133_310, 'EIO']))).to.deep.equal([]);
  });
});

describe('a stall and its prediction', () => {
  const predicted: Prediction = {
    floorSeconds: 8,
    expectedSeconds: 30,
    band: { fromSeconds: 20, toSeconds: 40 },
    terms: [],
    records: 3,
    basis: 'from 3 earlier runs',
  };
  const [closed] = exampleRecord().windows;
  const [open] = recordWithOpenStall().windows;

  for (const [stallSeconds, standing] of [
    [45, 'not predicted'],
    [7, 'below the floor'],
    [null, 'not predicted'],
  ] as const)
    it(`${stallSeconds ?? 'no'} s is ${standing}`, () => {
      expect(standingOf({ ...closed, stallSeconds, prediction: predicted } as Window)).to.equal(standing);
    });

  it('cannot be too short while it is open', () => {
    const window = { ...open, stallSeconds: 7, prediction: predicted } as Window;
    expect(standingOf(window)).to.equal('open');
    expect(isSurprising(window)).to.equal(false);
  });
});

describe('the end of a phase', () => {
  it('speaks of one client, so that an explanation can insert its name', () => {
    const ends = Object.values(phases).map(({ endsWhen }) => endsWhen);
    expect(ends.filter((text) => text.includes('the clients'))).to.deep.equal([]);
  });
});
