import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { concludeNight } from '../../../../lab/campaigns/nightly/conclude-night.ts';
import { stallWithinBudget } from '../../../../lab/checks/stall-within-budget.ts';
import { Rules } from '../../../../lab/results/nights/judgement.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { judgeRun } from '../../../../lab/run/record/judge-run.ts';
import { recordWithStallOutside } from '../../../fixtures/bad-records.ts';
import { keepWhole, nightOf } from '../../../fixtures/night-folders.ts';
import { exampleRecord } from '../../../fixtures/record.ts';

describe('a night in which a check fails that all accepted runs passed', () => {
  let out = '';
  beforeEach(async () => (out = await mkdtemp(join(tmpdir(), 'lab-night-'))));
  afterEach(() => rm(out, { recursive: true }));

  async function conclude(day: number, { clients, windows, tenures, checks, verdict }: RunRecord) {
    const changes = { clients, windows, tenures, checks, verdict };
    const run = { stack: 'heartbeat-sarge', scenario: 'hard-halt', stallSeconds: 28, changes };
    const { id } = await keepWhole(out, nightOf([run, run], { id: `night-202611${day}T010000Z` }));
    const { judgement } = await concludeNight(
      { out, nightId: id, rules: Rules.parse({}), accept: 'unchanged' },
      {
        writers: [],
        notify: () => Promise.resolve(undefined),
        note: (text) => expect.fail(text),
        signal: new AbortController().signal,
      },
    );
    const finding = judgement.cells[0]?.findings.find(({ kind }) => kind === 'verdict-rate');
    return `${judgement.verdict}: ${finding?.message ?? ''}`;
  }
  const failing = () => judgeRun(recordWithStallOutside(), [stallWithinBudget]);

  const regression =
    'regressed: stall-within-budget failed in 2 of 2 runs; this happened in none of 2 accepted runs';

  it('is a regression', async () => {
    await conclude(21, exampleRecord());
    expect(await conclude(22, failing())).to.equal(regression);
  });

  it('is a regression although their records show the same stall, which an older lab overlooked', async () => {
    await conclude(21, { ...recordWithStallOutside(), verdict: 'pass' });
    expect(await conclude(22, failing())).to.equal(regression);
  });
});
