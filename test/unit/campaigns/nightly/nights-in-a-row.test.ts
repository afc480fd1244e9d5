import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { concludeNight } from '../../../../lab/campaigns/nightly/conclude-night.ts';
import { acceptByHand } from '../../../../lab/campaigns/nightly/regressions/accept.ts';
import { Rules } from '../../../../lab/results/nights/judgement.ts';
import type { BuiltInFailure } from '../../../../lab/results/nights/known-failure.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { readBaseline } from '../../../../lab/store/baseline-file.ts';
import { readNights } from '../../../../lab/store/night-files.ts';
import { aHostClass, keepWhole, nightOf, type NightRun } from '../../../fixtures/night-folders.ts';
import { smallRecord } from '../../../fixtures/runs.ts';

const template = smallRecord();

function run(scenario: string, lost: number, changes: Partial<RunRecord> = {}): NightRun {
  const verdict = lost > 0 ? 'fail' : 'pass';
  const clients = template.clients.map((client, i) => ({ ...client, lost: i === 0 ? lost : 0, damaged: 0 }));
  const checks: RunRecord['checks'] = [{ name: 'no-acknowledged-write-lost', verdict, message: '' }];
  return { stack: 'mine', scenario, stallSeconds: 28, changes: { verdict, clients, checks, ...changes } };
}

function runFailing(check: string): NightRun {
  return run('halt', 0, { verdict: 'fail', checks: [{ name: check, verdict: 'fail', message: '' }] });
}

describe('nights in a row', () => {
  let out = '';
  let day = 10;
  beforeEach(async () => {
    out = await mkdtemp(join(tmpdir(), 'lab-nights-'));
    day = 10;
  });
  afterEach(() => rm(out, { recursive: true }));

  const note = (text: string): void => expect.fail(text);
  const outputs = {
    writers: [],
    notify: () => Promise.resolve(undefined),
    note,
    signal: new AbortController().signal,
  };
  const newest = (): string => `night-202611${day}T010000Z`;

  async function judge(rules = Rules.parse({})): Promise<number> {
    const { exitCode } = await concludeNight({ out, nightId: newest(), rules, accept: 'unchanged' }, outputs);
    return exitCode;
  }

  /** Stores and judges the next night. Returns its exit code. */
  async function night(runs: NightRun[], builtInFailure?: BuiltInFailure, rules?: Rules): Promise<number> {
    day += 1;
    const made = nightOf(runs, { id: newest() });
    const cells = made.night.cells.map((cell) => ({ ...cell, builtInFailure }));
    await keepWhole(out, { ...made, night: { ...made.night, cells } });
    return await judge(rules);
  }

  async function acceptedCells(): Promise<string[]> {
    return Object.keys((await readBaseline(out)).cells);
  }

  it('are red while an own cluster loses writes, until a person accepts one', async () => {
    expect(await night([run('cut', 40)])).to.equal(1);
    expect(await night([run('cut', 40)])).to.equal(1);
    const { acceptance } = await acceptByHand(out, undefined, note);
    expect(acceptance.accepted).to.deep.equal([
      { cell: 'mine/cut', runs: 1, afresh: true, largestLoss: 40, failedChecks: [] },
    ]);
    expect(await judge(), 'the accepted night itself').to.equal(0);
    expect(await night([run('cut', 40)])).to.equal(0);
    expect(await night([run('cut', 40), run('halt', 1)]), 'a new loss').to.equal(1);
  });

  it('do not let an accepted loss grow night by night', async () => {
    await night([run('cut', 40)]);
    await acceptByHand(out, undefined, note);
    expect(await night([run('cut', 80)])).to.equal(0);
    expect(await night([run('cut', 81)])).to.equal(1);
    await acceptByHand(out, undefined, note);
    expect(await night([run('cut', 162)])).to.equal(0);
  });

  it('are green with the known loss of a built-in stack, and red once the list no longer applies', async () => {
    const listed = { lostWrites: 40 };
    expect(await night([run('cut', 40)], listed)).to.equal(0);
    expect(await night([run('cut', 40)], listed)).to.equal(0);
    expect(await night([run('cut', 40)])).to.equal(1);
  });

  it('forget a loss that has not occurred for as many runs as a night is compared with', async () => {
    const rules = Rules.parse({ mostHistory: 2 });
    await night([run('cut', 40)], undefined, rules);
    await acceptByHand(out, undefined, note);
    await night([run('cut', 0)], undefined, rules);
    expect(await night([run('cut', 40)], undefined, rules)).to.equal(0);
    await night([run('cut', 0), run('cut', 0)], undefined, rules);
    expect(await night([run('cut', 40)], undefined, rules)).to.equal(1);
  });

  it('are red from the first one on while a check fails, until a person accepts one', async () => {
    const lostLock = [runFailing('locks-kept')];
    for (const nth of ['first', 'second', 'third']) expect(await night(lostLock), nth).to.equal(1);
    expect(await acceptedCells()).to.deep.equal([]);
    const { acceptance } = await acceptByHand(out, undefined, note);
    expect(acceptance.accepted[0]?.failedChecks).to.deep.equal(['locks-kept']);
    for (const nth of ['first', 'second', 'third']) expect(await night(lostLock), nth).to.equal(0);
    expect(await night([runFailing('never-two-active')]), 'another check').to.equal(1);
  });

  it('are red once a failed check is no longer on the list of a built-in stack', async () => {
    const split = [runFailing('never-two-active')];
    expect(await night(split, { checks: ['never-two-active'] })).to.equal(0);
    expect(await night(split, { checks: ['never-two-active'] })).to.equal(0);
    expect(await night(split)).to.equal(1);
  });

  describe('after a baseline of version 1', () => {
    /** Writes a baseline with the runs of these nights. */
    async function writeBaseline(by: 'hand' | 'unchanged'): Promise<void> {
      const { nights } = await readNights(out);
      const cell = nights[0]?.cells[0]?.key ?? '';
      const runs = nights.flatMap(({ attempts }) => attempts.map((attempt) => attempt.run));
      const accepted = { runs, anchor: runs, automaticLosses: [], last: { night: newest(), by } };
      const baseline = { schema: 1, cells: { [cell]: { [aHostClass]: accepted } } };
      await writeFile(join(out, 'baseline.json'), JSON.stringify(baseline));
    }

    for (const [harm, runs] of [
      ['a loss', [run('cut', 40)]],
      ['a failed check', [runFailing('locks-kept')]],
    ] as const) {
      it(`know ${harm} if the last acceptance was by hand`, async () => {
        await keepWhole(out, nightOf([...runs], { id: newest() }));
        await writeBaseline('hand');
        expect(await night([...runs])).to.equal(0);
      });

      it(`know ${harm} that was a regression, because only a person can have accepted that`, async () => {
        expect(await night([...runs])).to.equal(1);
        await writeBaseline('unchanged');
        expect(await night([...runs])).to.equal(0);
        await rm(join(out, 'nights', 'night-20261111T010000Z', 'judgement.json'));
        expect(await night([...runs]), 'once the baseline has been written again').to.equal(0);
      });

      it(`stay red for ${harm} that was accepted automatically`, async () => {
        await keepWhole(out, nightOf([...runs], { id: newest() }));
        await writeBaseline('unchanged');
        expect(await judge(), 'that night, if it is resumed or merged again').to.equal(1);
        expect(await night([...runs])).to.equal(1);
        expect(await night([...runs])).to.equal(1);
        expect(await acceptedCells()).to.have.length(1);
      });
    }
  });

  it('give the other cells a baseline although one regressed', async () => {
    expect(await night([run('cut', 40), run('halt', 0)])).to.equal(1);
    expect(await acceptedCells()).to.deep.equal(['mine/halt']);
  });

  for (const outcome of ['infrastructure', 'measured'] as const)
    it(`never accept a run that broke, even if it failed and its outcome is ${outcome}`, async () => {
      const broken = { ...run('cut', 40, { broken: 'the run was interrupted' }), outcome };
      await night([broken], { lostWrites: 40 });
      expect(await acceptedCells()).to.deep.equal([]);
      await acceptByHand(out, undefined, note);
      expect(await acceptedCells()).to.deep.equal([]);
    });
});
