import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { expect } from 'chai';
import { digestOf } from '../../lab/results/digest.ts';
import { RunRecord } from '../../lab/results/record.ts';
import type { RunComparison } from '../../reports/compare/runs.ts';
import { lab, startLab } from '../e2e/rig.ts';
import {
  expectUnchanged,
  onShared,
  recordsIn,
  sharedName,
  shortCut,
  undisturbedRuns,
} from './shared-cluster.ts';

async function run(scenario: string, seed: number, ...options: string[]): Promise<RunRecord> {
  const { status, stdout, stderr } = await lab(
    'scenario',
    scenario,
    ...onShared,
    '--seed',
    `${seed}`,
    '--json',
    ...options,
  );
  expect(status, stderr).to.equal(0);
  return RunRecord.parse((JSON.parse(stdout) as unknown[])[0]);
}

async function expectNewestTwoToDiffer(): Promise<void> {
  const { digests } = JSON.parse((await lab('compare', '--json')).stdout) as RunComparison;
  expect([digests.a, digests.b]).not.to.include(null);
  expect(digests.a).not.to.equal(digests.b);
}

async function onBusyHost(work: () => Promise<void>): Promise<void> {
  const loop = new Worker('for (;;);', { eval: true });
  try {
    await work();
  } finally {
    await loop.terminate();
  }
}

describe('a scenario in virtual time', () => {
  let latest: RunRecord;

  it('has another digest each time if the clock of the host leaks in [long]', async () => {
    const leaking = join(import.meta.dirname, 'host-time-leak.ts');
    await run(leaking, 7);
    await run(leaking, 7);
    await expectNewestTwoToDiffer();
  });

  it('has the same digest on a cluster that was built again [long]', async () => {
    await undisturbedRuns();
    await lab('down', sharedName, '--purge');
    await expectUnchanged(await run(shortCut, 7));
  });

  it('has another digest with another seed', async () => {
    const usual = recordsIn((await undisturbedRuns()).stdout).map(digestOf);
    latest = await run(shortCut, 8, '--max-stall', '99');
    expect(usual).to.have.length(2).and.not.include(digestOf(latest));
  });

  it('is identical when it is replayed, also with its frames and on a busy host', async () => {
    await onBusyHost(async () => {
      const { status, stdout, stderr } = await lab('replay', latest.id, shortCut, '--pcap', '--json');
      expect(status, stderr).to.equal(0);
      const { parting, record } = JSON.parse(stdout) as { parting: unknown; record: RunRecord };
      expect(parting).to.equal('identical');
      expect(record.windows[0]?.budget.seconds, 'the recorded --max-stall').to.equal(99);
    });
  });

  it('is identical when lab is slow to hear that a server was fenced [long]', async () => {
    const fenced = join(import.meta.dirname, 'fenced.ts');
    const { id } = await run(fenced, 7);
    const env = { NODE_OPTIONS: `--import ${new URL('hears-late.js', import.meta.url).href}` };
    const { stdout, stderr } = await startLab(['replay', id, fenced, '--json'], undefined, env);
    expect((JSON.parse(stdout) as { parting: unknown }).parting, stderr).to.equal('identical');
  });
});
