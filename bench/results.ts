import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { stringify } from 'yaml';
import { z } from 'zod';
import { NightCell } from '../lab/results/nights/night.ts';
import { NightDocument } from '../reports/night/json.ts';
import { builtIn, examples, seed, writeResults } from './results-page.ts';
import { isDue, notMeasured, resultsIn, resultsOf, withoutFigures } from './results-tables.ts';
import type { BenchRow } from './row.ts';
import { checkVerdicts } from './verdicts.ts';

const root = join(import.meta.dirname, '..');
const page = join(root, 'docs/reference/results.md');
/** Keeps the records and the frozen clusters between calls. */
const folder = join(root, 'lab-results/manual');

/**
 * Measures for an hour, and writes the last section of docs/reference/results.md. The page shows which cells are left,
 * so any checkout can continue. If none is left, all are measured again.
 */
export async function benchResults(): Promise<BenchRow[]> {
  const everything = [
    ...builtIn.map((stack) => ({ stack })),
    ...examples.map((stack) => ({ stack, scenarios: ['hard-halt', 'cluster-link-cut'] })),
  ];
  const { cells } = z.object({ cells: z.array(NightCell) }).parse(await nightly(everything, '--list'));
  const shown = resultsIn(readFileSync(page, 'utf8'));
  const startsOver = !cells.some(({ key }) => isDue(shown.get(key)));
  const before = new Map(
    cells.map(({ key }) => {
      const text = shown.get(key) ?? notMeasured;
      return [key, startsOver ? withoutFigures(text) : text];
    }),
  );
  const due = cells.filter(({ key }) => isDue(before.get(key)));
  const part = [...new Set(due.map(({ stack }) => stack))].map((stack) => ({
    stack,
    scenarios: due.filter((cell) => cell.stack === stack).map(({ scenario }) => scenario),
  }));
  const night = NightDocument.parse(await nightly(part, '--budget', '1h'));
  const results = new Map([...before, ...resultsOf(night)]);
  await writeResults(page, results);
  const left = [...results.values()].filter(isDue).length;
  return [
    {
      what: 'docs/reference/results.md',
      measured: `${left} of ${cells.length} cells left`,
      goal: '',
      ratio: '',
    },
  ];
}

/** Runs every scenario on the two main stacks, and fails if a verdict is not the one in docs/reference/results.md. */
export async function benchVerdicts(): Promise<BenchRow[]> {
  const night = NightDocument.parse(
    await nightly([{ stack: 'pacemaker-nfs' }, { stack: 'heartbeat-sarge' }]),
  );
  const changed = await checkVerdicts(page, night);
  if (changed.length > 0) process.exitCode = 1;
  return [
    ...changed.map(({ key, was, is }) => ({ what: key, measured: is, goal: was, ratio: '' })),
    {
      what: 'changed verdicts',
      measured: `${changed.length} of ${night.cells.length}`,
      goal: '0',
      ratio: '',
    },
  ];
}

async function nightly(
  entries: { stack: string; scenarios?: string[] }[],
  ...options: string[]
): Promise<unknown> {
  const withPaths = entries.map((entry) =>
    examples.includes(entry.stack) ? { ...entry, stack: `../../examples/${entry.stack}` } : entry,
  );
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'nightly.yaml'), stringify({ stacks: withPaths, seed, provider: 'qemu' }));
  const { stdout, exitCode } = await execa(
    join(root, 'bin/lab.js'),
    ['nightly', '--time', 'virtual', '--out', 'runs', '--json', ...options],
    { cwd: folder, stderr: 'inherit', reject: false, timeout: 8 * 60 * 60_000 },
  );
  if (stdout === '') throw new Error(`lab nightly ended with ${String(exitCode)}, and without a report`);
  return JSON.parse(stdout);
}
