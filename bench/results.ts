import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { format, resolveConfig } from 'prettier';
import { stringify } from 'yaml';
import { scenarios, stacks } from '../lab/cli/registry.ts';
import { readNights } from '../lab/store/night-files.ts';
import { NightDocument } from '../reports/night/json.ts';
import { resultsTable } from './results-tables.ts';
import type { BenchRow } from './row.ts';

const root = join(import.meta.dirname, '..');
const page = join(root, 'docs/results.md');
/** Keeps the night between calls. Delete it to measure again. */
const folder = join(root, 'lab-results/manual');
const heading = '## Every scenario on every stack';
const builtIn = stacks.map(({ name }) => name);

/** Measures two more hours of one night. Once every cell has run, it writes the last section of docs/results.md. */
export async function benchResults(): Promise<BenchRow[]> {
  const { night, cells } = await continuedNight();
  const done = cells.filter(({ leftOut }) => leftOut.length === 0).length;
  if (done === cells.length) {
    const tables = [true, false].map((isBuiltIn) =>
      resultsTable(
        cells.filter(({ cell }) => builtIn.includes(cell.stack) === isBuiltIn),
        scenarios.map(({ name }) => name),
      ),
    );
    const text = `${readFileSync(page, 'utf8').split(heading)[0]}${heading}

\`npm run bench -- results\` generates this section from one \`lab nightly --seed ${night.seed}\`. Each cell has the verdict, the stall in
seconds for each event, such as the failure and the return of a server, and any lost or damaged writes. \`–\` means that the scenario
does not apply, and \`?\` that no stall could be measured.

${tables.join('\n\nA crash and a partition on the [examples](own-clusters.md#examples):\n\n')}
`;
    writeFileSync(page, await format(text, { ...(await resolveConfig(page)), parser: 'markdown' }));
  }
  const next = done === cells.length ? 'written' : 'not written; run this again';
  return [
    { what: 'docs/results.md', measured: `${done} of ${cells.length} cells, ${next}`, goal: '', ratio: '' },
  ];
}

async function continuedNight(): Promise<NightDocument> {
  const examples = readdirSync(join(root, 'examples')).map((name) => ({
    stack: `../../examples/${name}`,
    scenarios: ['hard-halt', 'cluster-link-cut'],
  }));
  mkdirSync(folder, { recursive: true });
  writeFileSync(
    join(folder, 'nightly.yaml'),
    stringify({ stacks: [...builtIn, ...examples], seed: 7, budget: '2h', provider: 'qemu' }),
  );
  const [begun] = (await readNights(join(folder, 'runs'))).nights;
  const { stdout, exitCode } = await execa(
    join(root, 'bin/lab.js'),
    ['nightly', '--time', 'virtual', '--out', 'runs', '--json', ...(begun ? ['--resume', begun.id] : [])],
    { cwd: folder, stderr: 'inherit', reject: false, timeout: 4 * 60 * 60_000 },
  );
  if (stdout === '') throw new Error(`lab nightly ended with ${String(exitCode)}, and without a report`);
  return NightDocument.parse(JSON.parse(stdout));
}
