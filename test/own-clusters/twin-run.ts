import { expect } from 'chai';
import { recordOf } from '../../lab/store/read-record.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { lab } from '../e2e/rig.ts';

export async function runOnTwin(scenario: string, path: string, ...set: string[]): Promise<RunRecord> {
  const { status, stdout, stderr } = await lab(
    'scenario',
    scenario,
    '--stack',
    path,
    '--time',
    'virtual',
    '--seed',
    '7',
    '--json',
    ...set.flatMap((each) => ['--set', each]),
  );
  expect(status, stderr.slice(-3000) + stdout.slice(0, 1000)).to.be.oneOf([0, 1]);
  return recordOf((JSON.parse(stdout) as unknown[])[0], path);
}

export const notPassed = ({ checks }: RunRecord) =>
  checks.filter(({ verdict }) => verdict !== 'pass').map(({ name }) => name);
