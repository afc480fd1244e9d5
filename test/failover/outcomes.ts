import { expect } from 'chai';
import type { RunRecord } from '../../lab/results/record.ts';
import { knownFailures } from '../../provisioners/parts/known-failures.ts';
import { lab, processesLeft, runtimeFilesLeft } from '../e2e/rig.ts';

export const namesWith = ({ checks }: RunRecord, verdict: string): string[] =>
  checks.filter((check) => check.verdict === verdict).map(({ name }) => name);

export const victimsOf = ({ events }: RunRecord): unknown[] =>
  events.filter(({ kind }) => kind === 'fenced').map(({ subject }) => subject);

/** The run has lost writes, and has failed no check that a night would not accept. */
export function expectKnownLoss(record: RunRecord, stack: string, scenario: string): void {
  const { lostWrites = 0, checks = [] } = knownFailures[stack]?.[scenario] ?? expect.fail('no known failure');
  expect([record.verdict, record.broken]).to.deep.equal(['fail', null]);
  expect([...checks, 'no-acknowledged-write-lost']).to.include.members(namesWith(record, 'fail'));
  expect(namesWith(record, 'pass')).to.include('faults-proven');
  expect(record.clients.reduce((total, { lost }) => total + (lost ?? 0), 0)).to.be.within(1, 2 * lostWrites);
}

export async function expectNothingLeft(name: string): Promise<void> {
  const outcome = await lab('down', name, '--purge');
  expect(outcome.status, outcome.stderr).to.equal(0);
  expect(processesLeft()).to.deep.equal([]);
  expect(runtimeFilesLeft().filter((file) => file.includes('/'))).to.deep.equal([]);
}
