import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { expect } from 'chai';
import type { RunComparison } from '../../reports/compare/runs.ts';
import { lab } from '../e2e/rig.ts';
import { onShared, sharedName } from './shared-cluster.ts';

async function run(scenario: string, seed: number): Promise<void> {
  const { status, stderr } = await lab('scenario', scenario, ...onShared, '--seed', String(seed));
  expect(status, stderr).to.equal(0);
}

async function expectNewestTwo(expected: 'the same' | 'different'): Promise<void> {
  const { digests, parting } = JSON.parse((await lab('compare', '--json')).stdout) as RunComparison;
  process.stdout.write(`      ${JSON.stringify(digests)}\n`);
  expect([digests.a, digests.b]).not.to.include(null);
  expect(digests.a === digests.b ? 'the same' : 'different', JSON.stringify(parting)).to.equal(expected);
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
  it('has another digest each time if the clock of the host leaks in', async () => {
    const leaking = join(import.meta.dirname, 'host-time-leak.ts');
    await run(leaking, 7);
    await run(leaking, 7);
    await expectNewestTwo('different');
  });

  it('has the same digest with the same seed, also on a busy host', async () => {
    await run('planned-switchover', 7);
    await onBusyHost(() => run('planned-switchover', 7));
    await expectNewestTwo('the same');
  });

  it('has the same digest on a cluster that was built again', async () => {
    await lab('down', sharedName, '--purge');
    await run('planned-switchover', 7);
    await expectNewestTwo('the same');
  });

  it('has another digest with another seed', async () => {
    await run('planned-switchover', 8);
    await expectNewestTwo('different');
  });

  it('is identical when it is replayed, also with its frames', async () => {
    const { status, stdout, stderr } = await lab('replay', '--pcap', '--json');
    expect(status, stderr).to.equal(0);
    expect(JSON.parse(stdout)).to.include({ parting: 'identical' });
  });

  it('stops just before an event, and the cluster stands still there', async () => {
    const { status, stderr } = await lab('replay', '--until', 'promoted-50ms');
    expect(status, stderr).to.equal(0);
    const roleAfter = async (seconds: number): Promise<string> =>
      (await lab('ssh', 'nfs02', '--', `sleep ${seconds}; cat /proc/drbd`)).stdout;
    expect(await roleAfter(0)).to.include('ro:Secondary/');
    expect(await roleAfter(0.2)).to.include('ro:Primary/');
    await lab('down', sharedName);
  });
});
