import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { concludeNight } from '../../../../lab/campaigns/nightly/conclude-night.ts';
import { acceptByHand } from '../../../../lab/campaigns/nightly/regressions/accept.ts';
import { Rules } from '../../../../lab/results/nights/judgement.ts';
import type { BuiltInFailure } from '../../../../lab/results/nights/known-failure.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { readBaseline } from '../../../../lab/results/store/baseline-file.ts';
import { aHostClass, keepWhole, nightOf, type NightRun } from '../../../fixtures/night-folders.ts';
import { smallRecord } from '../../../fixtures/runs.ts';

const template = smallRecord();

function run(scenario: string, lost: number, changes: Partial<RunRecord> = {}): NightRun {
  const verdict = lost > 0 ? 'fail' : 'pass';
  const clients = template.clients.map((client, i) => ({ ...client, lost: i === 0 ? lost : 0, damaged: 0 }));
  const checks: RunRecord['checks'] = [{ name: 'no-acknowledged-write-lost', verdict, message: '' }];
  return { stack: 'mine', scenario, stallSeconds: 28, changes: { verdict, clients, checks, ...changes } };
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
    expect(acceptance.accepted).to.deep.equal([{ cell: 'mine/cut', runs: 1, afresh: true, largestLoss: 40 }]);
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

  it('know the losses in a baseline that an older lab wrote', async () => {
    const old = await keepWhole(out, nightOf([run('cut', 40)], { id: newest() }));
    const runs = old.attempts.map((attempt) => attempt.run);
    const accepted = { runs, anchor: runs, last: { night: old.id, by: 'hand' } };
    const baseline = { schema: 1, cells: { 'mine/cut': { [aHostClass]: accepted } } };
    await writeFile(join(out, 'baseline.json'), JSON.stringify(baseline));
    expect(await night([run('cut', 60)])).to.equal(0);
    expect(await night([run('cut', 81)])).to.equal(1);
  });

  it('give the other cells a baseline although one regressed', async () => {
    expect(await night([run('cut', 40), run('halt', 0)])).to.equal(1);
    expect(await acceptedCells()).to.deep.equal(['mine/halt']);
    expect(await readFile(join(out, 'baseline.json'), 'utf8')).not.to.contain('automaticLosses');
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
