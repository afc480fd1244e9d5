import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { format, resolveConfig } from 'prettier';
import { stringify } from 'yaml';
import { z } from 'zod';
import { scenarios, stacks } from '../lab/cli/registry.ts';
import { NightCell } from '../lab/results/night.ts';
import { NightDocument } from '../reports/night/json.ts';
import {
  changedVerdicts,
  isDue,
  notMeasured,
  outdated,
  resultsIn,
  resultsOf,
  resultsTable,
  type Results,
} from './results-tables.ts';
import type { BenchRow } from './row.ts';

const root = join(import.meta.dirname, '..');
const page = join(root, 'docs/results.md');
/** Keeps the records and the frozen clusters between calls. */
const folder = join(root, 'lab-results/manual');
const heading = '## Every scenario on every stack';
const seed = 7;
const builtIn = stacks.map(({ name }) => name);
const examples = readdirSync(join(root, 'examples')).filter(
  (name) => !['sqlite-client', 'lost-locks'].includes(name),
);

/**
 * Measures for an hour, and writes the last section of docs/results.md. The page shows which cells are left, so any checkout can
 * continue. If none is left, all are measured again.
 */
export async function benchResults(): Promise<BenchRow[]> {
  const everything = [
    ...builtIn.map((stack) => ({ stack })),
    ...examples.map((stack) => ({ stack, scenarios: ['hard-halt', 'cluster-link-cut'] })),
  ];
  const { cells } = z.object({ cells: z.array(NightCell) }).parse(await nightly(everything, '--list'));
  const shown = resultsIn(readFileSync(page, 'utf8'));
  const mark = cells.some(({ key }) => isDue(shown.get(key))) ? '' : outdated;
  const before = new Map(cells.map(({ key }) => [key, (shown.get(key) ?? notMeasured) + mark]));
  const due = cells.filter(({ key }) => isDue(before.get(key)));
  const part = [...new Set(due.map(({ stack }) => stack))].map((stack) => ({
    stack,
    scenarios: due.filter((cell) => cell.stack === stack).map(({ scenario }) => scenario),
  }));
  const night = NightDocument.parse(await nightly(part, '--budget', '1h'));
  const results = new Map([...before, ...resultsOf(night)]);
  await writeSection(results);
  const left = [...results.values()].filter(isDue).length;
  return [
    { what: 'docs/results.md', measured: `${left} of ${cells.length} cells left`, goal: '', ratio: '' },
  ];
}

/**
 * Runs every scenario on the two main stacks, and fails if a verdict is not the one in docs/results.md. The page gets the new
 * figures, except where the verdict changed: such a cell fails every night until it is fixed, or edited by hand.
 */
export async function benchVerdicts(): Promise<BenchRow[]> {
  const night = NightDocument.parse(
    await nightly([{ stack: 'pacemaker-nfs' }, { stack: 'heartbeat-sarge' }]),
  );
  const shown = resultsIn(readFileSync(page, 'utf8'));
  const measured = resultsOf(night);
  const changed = changedVerdicts(
    shown,
    measured,
    night.cells.map(({ cell }) => cell.key),
  );
  await writeSection(new Map([...shown, ...measured, ...changed.map(({ key, was }) => [key, was] as const)]));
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

async function writeSection(results: Results): Promise<void> {
  const names = scenarios.map(({ name }) => name);
  const hasOutdated = [...results.values()].some((text) => text.endsWith(outdated));
  const text = `${readFileSync(page, 'utf8').split(heading)[0]}${heading}

\`npm run bench -- results\` generates this section with \`lab nightly --seed ${seed}\`. The [reference](reference.md#scenarios) describes each scenario. \`link-flap\` unplugs a cable once, and \`flapping-link\` repeatedly. Each cell has the verdict, the stalls in
seconds, and any lost or damaged writes. There is one stall for each window of the scenario: usually one after the fault, and one after the repair. A run with short stalls can still fail, e.g. because of [errors or lost locks](#errors-and-lost-locks).
 \`–\` means that the scenario
does not apply, \`?\` that no stall could be measured, and "over 20" that it was still going on after 20 s.${hasOutdated ? `${outdated} marks results that an earlier version of \`lab\` measured.` : ''}

${resultsTable(results, builtIn, names)}

The next table covers the [examples](own-clusters.md#examples). If a cell has four stalls, the last two belong to a second service.

${resultsTable(results, examples, names)}
`;
  writeFileSync(page, await format(text, { ...(await resolveConfig(page)), parser: 'markdown' }));
}
