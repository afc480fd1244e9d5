import { expect } from 'chai';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RunRecord } from '../../lab/results/record.ts';
import { lab, testFolder, type Outcome } from './lab.ts';

/** Runs a scenario; again when the host was too busy for figures, at most three times. */
export async function runScenario(
  name: string,
  ...flags: string[]
): Promise<{ record: RunRecord; outcome: Outcome; starved: boolean }> {
  for (let attempt = 1; ; attempt++) {
    const outcome = await lab('scenario', name, '--keep', '--json', ...flags);
    if (outcome.stdout === '')
      throw new Error(`no record; status ${String(outcome.status)}: ${outcome.stderr}`);
    const [record] = RunRecord.array().parse(JSON.parse(outcome.stdout));
    if (record === undefined) throw new Error(`no record: ${outcome.stderr}`);
    writeFileSync(join(testFolder(), `${name}.json`), outcome.stdout);
    const sound = record.checks.find((check) => check.name === 'measurement-sound')?.verdict;
    if (sound === 'pass' || attempt === 3) return { record, outcome, starved: sound !== 'pass' };
  }
}

/** @param excused checks that may fail */
export function expectPass(
  { record, outcome, starved }: Awaited<ReturnType<typeof runScenario>>,
  excused: readonly string[] = [],
): void {
  const told = record.checks.map((check) => `${check.verdict} ${check.name}: ${check.message}`).join('\n');
  expect(record.broken, told).to.equal(null);
  const spoiled = [...excused, ...(starved ? ['measurement-sound', 'stall-within-budget'] : [])];
  const bad = record.checks.filter((check) => check.verdict !== 'pass' && !spoiled.includes(check.name));
  expect(bad, told).to.deep.equal([]);
  if (spoiled.length === 0) expect([record.verdict, outcome.status], told).to.deep.equal(['pass', 0]);
  for (const window of record.windows) {
    const total = window.phases.reduce((sum, phase) => sum + Math.round((phase.seconds ?? 0) * 1000), 0);
    expect(total, window.name).to.equal(Math.round((window.stallSeconds ?? 0) * 1000));
  }
}
