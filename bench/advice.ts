import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { RunRecord } from '../lab/results/record.ts';
import { trials } from '../lab/results/trials.ts';
import { fileOf, meanOf, readSeries, writeSeries, type Series } from './advice/series.ts';
import { lab, withWorkFolder } from './labs.ts';
import type { BenchRow } from './row.ts';

/** Runs the series that test/fixtures/advice does not have, and compares all trials with the figures that reports quote. */
export async function benchAdvice(): Promise<BenchRow[]> {
  const rows: BenchRow[] = [];
  for (const trial of trials) {
    const sides = [{ ...trial, set: [] }, trial];
    for (const series of sides) if (!existsSync(fileOf(series))) writeSeries(series, await run(series));
    const [before = NaN, after = NaN] = sides.map((series) => meanOf(readSeries(series), trial.measure));
    rows.push({
      what: `${trial.measure} with ${trial.set.join(' ')}`,
      measured: `${before.toFixed(1)} -> ${after.toFixed(1)}`,
      goal: `${trial.before} -> ${trial.after}`,
      ratio: (after / before).toFixed(2),
    });
  }
  return rows;
}

async function run({ stack, scenario, set }: Series): Promise<RunRecord[]> {
  const file = join(import.meta.dirname, 'advice', `${scenario}.ts`);
  const { stdout } = await withWorkFolder((folder) =>
    lab(folder, [
      ...['scenario', existsSync(file) ? file : scenario, '--stack', stack, '--time', 'virtual'],
      ...['--seed', '1', '--repeat', '5', '--json', ...set.flatMap((each) => ['--set', each])],
    ]),
  );
  return z.object({ records: z.array(RunRecord) }).parse(JSON.parse(stdout)).records;
}
