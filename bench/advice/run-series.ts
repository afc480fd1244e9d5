import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { RunRecord } from '../../lab/results/record.ts';
import { lab, withWorkFolder } from '../labs.ts';
import { fileOf, readSeries, writeSeries, type Series, type SmallRecord } from './series.ts';

/**
 * Returns the kept records of a series, and measures it first if there are none. Its stack may be a twin of
 * the tests.
 */
export async function recordsOf(series: Series, { once = false } = {}): Promise<SmallRecord[]> {
  const { stack, scenario, set } = series;
  const orElse = (path: string, name: string): string =>
    existsSync(join(import.meta.dirname, path)) ? join(import.meta.dirname, path) : name;
  if (!existsSync(fileOf(series))) {
    const { stdout } = await withWorkFolder((folder) =>
      lab(folder, [
        ...[
          'scenario',
          orElse(`${scenario}.ts`, scenario),
          '--stack',
          orElse(`../../test/fixtures/clusters/${stack}`, stack),
        ],
        ...(once ? ['--seed', '7'] : ['--seed', '1', '--repeat', '5']),
        ...['--time', 'virtual', '--json', ...set.flatMap((each) => ['--set', each])],
      ]),
    );
    const json: unknown = JSON.parse(stdout);
    writeSeries(
      series,
      once ? z.array(RunRecord).parse(json) : z.object({ records: z.array(RunRecord) }).parse(json).records,
    );
  }
  return readSeries(series);
}
