import { join } from 'node:path';
import { expect } from 'chai';
import type { RunRecord } from '../../lab/results/record.ts';
import { firstDifferenceOf } from '../../reports/compare/first-difference.ts';
import { lab, workFolder, type Outcome } from '../e2e/rig.ts';
import { lend, quickCluster, setOptions } from '../frozen-clusters.ts';

/** The tests of this folder use one cluster, so that it is provisioned only once. */
export const sharedName = quickCluster.name;
export const onShared = [
  ...['--stack', quickCluster.stack, '--name', sharedName, '--time', 'virtual'],
  ...setOptions(quickCluster.settings),
];
export const shortCut = join(import.meta.dirname, 'short-cut.ts');
export const twice = ['scenario', shortCut, ...onShared, '--seed', '7', '--repeat', '2', '--json'];

export const recordsIn = (stdout: string) => (JSON.parse(stdout) as { records: RunRecord[] }).records;

let undisturbed: Promise<Outcome> | undefined;

/** Two runs, one after the other, with which the tests compare theirs. The first call makes them. */
export function undisturbedRuns(): Promise<Outcome> {
  return (undisturbed ??= lab(...twice, '--jobs', '1').then(async (outcome) => {
    expect(outcome.status, outcome.stderr).to.equal(0);
    await lend(sharedName, workFolder);
    return outcome;
  }));
}

/** Checks that a run has the digest of its undisturbed counterpart. */
export async function expectUnchanged(record: RunRecord): Promise<void> {
  const usual = recordsIn((await undisturbedRuns()).stdout).find(
    ({ blow }) => blow?.run === record.blow?.run,
  );
  const parting = firstDifferenceOf(usual ?? expect.fail('there is no run to compare with'), record);
  expect(parting, JSON.stringify(parting)).to.equal('identical');
}

after(async () => {
  await lab('down', sharedName, '--purge');
});
