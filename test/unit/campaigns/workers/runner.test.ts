import { expect } from 'chai';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { cameUp } from '../../../../lab/run/record/came-up.ts';
import { runUnattended } from '../../../../lab/campaigns/workers/runner.ts';
import type { Scenario } from '../../../../lab/scenario.ts';
import { openStore } from '../../../../lab/store/open-store.ts';
import { HostError, InterruptedError, UsageError } from '../../../../lab/util/errors.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeLab } from '../../../fakes/lab.ts';
import { fakeSpec, heardProgress } from '../../../fakes/stack.ts';

const scenario: Scenario = {
  name: 'test',
  title: 'A test',
  question: 'does it work?',
  needs: [],
  run: () => Promise.resolve(),
  checks: [],
};

describe('an unattended run', () => {
  let out: string;
  let remove: () => void;
  const drawn: string[] = [];
  const controller = new AbortController();

  /** A run on a host that is not ready for it. */
  async function runWithout(error: Error): Promise<RunRecord> {
    const { spec, remove: removeSpec } = fakeSpec(fakeLab().lab);
    remove = removeSpec;
    const options = { outDirectory: out, progress: heardProgress(), signal: controller.signal };
    return await runUnattended(spec, scenario, options, {
      ready: () => Promise.reject(error),
      run: () => expect.fail('the host is not ready'),
      writePage: (record) => Promise.resolve(void drawn.push(record.id)),
    });
  }

  beforeEach(() => {
    out = mkdtempSync(join(tmpdir(), 'lab-run-once-test-'));
    drawn.length = 0;
  });
  afterEach(() => {
    remove();
    rmSync(out, { recursive: true });
  });

  it('gives a record and a page if this host cannot run it', async () => {
    const record = await runWithout(new HostError('no memory'));
    expect([record.verdict, record.broken, cameUp(record)]).to.deep.equal(['unknown', 'no memory', false]);
    expect((await openStore(out).summaries()).map(({ id }) => id)).to.deep.equal([record.id]);
    expect(drawn).to.deep.equal([record.id]);
  });

  it('gives a record with the first error if the clean-up has failed too', async () => {
    const record = await runWithout(new SuppressedError(new TypeError('a bug'), new HostError('no memory')));
    expect(record.broken).to.equal('no memory');
  });

  it('ends with the error if it was interrupted, cannot work, or has a bug', async () => {
    for (const error of [new InterruptedError(), new UsageError('no such setting'), new TypeError('a bug')])
      expect(await failureOf(runWithout(error))).to.be.instanceOf(error.constructor);
    expect(await openStore(out).summaries()).to.deep.equal([]);
  });
});
