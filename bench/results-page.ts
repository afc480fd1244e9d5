import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stacks } from '../lab/cli/registry/stacks.ts';
import { scenarios } from '../lab/cli/registry/scenarios.ts';
import { outdated, resultsTable, type Results } from './results-tables.ts';
import { formatted } from '../test/formatted.ts';

export const seed = 7;
export const builtIn = stacks.map(({ name }) => name);
export const examples = readdirSync(join(import.meta.dirname, '..', 'examples')).filter(
  (name) => name !== 'lost-locks' && !/-(?:client|vagrant)$/.test(name),
);

const heading = '## Every scenario on every stack';

const introduction = `Each cell has the verdict, the longest stall of the run, and the number of lost or damaged writes, if any. A run with
a short stall can still fail, e.g. because of [errors or lost locks](#errors-and-lost-locks).
The [reference](commands-and-settings.md#scenarios) describes each scenario; \`link-flap\` unplugs a cable once, and \`flapping-link\`
repeatedly. \`npm run bench -- results\` generates this section with \`lab nightly --seed ${seed}\`.`;

/** The legend has only the signs that the tables use. */
const signs = [
  { sign: '–', meaning: '`–` means that the scenario does not apply.' },
  { sign: ' over ', meaning: '"over" means that the stall had not ended when the measurement did.' },
  { sign: ' ?', meaning: '`?` means that no stall could be measured.' },
  {
    sign: outdated,
    meaning: '`†` marks a cell that is due to be measured. It shows only the expected verdict.',
  },
];

function noteOnMissing(names: string[]): string[] {
  if (names.length === 0) return [];
  const list = names.map((name) => `\`${name}\``).join(', ');
  return [
    `These scenarios have no row, because they do not apply to these stacks or are not measured yet:\n  ${list}.`,
  ];
}

/** Replaces the last section of the page with tables of these results. */
export async function writeResults(page: string, results: Results): Promise<void> {
  const names = scenarios.map(({ name }) => name);
  const stacksTable = resultsTable(results, builtIn, names);
  const examplesTable = resultsTable(results, examples, names);
  const legend = signs.filter(({ sign }) => (stacksTable + examplesTable).includes(sign));
  const withoutRow = names.filter((name) => !(stacksTable + examplesTable).includes(`| \`${name}\` |`));
  const [otherSections = ''] = readFileSync(page, 'utf8').split(heading);
  const text = [
    otherSections + heading,
    introduction,
    [...legend.map(({ meaning }) => meaning), ...noteOnMissing(withoutRow)]
      .map((line) => `- ${line}`)
      .join('\n'),
    stacksTable,
    'The next table covers the [examples](../guides/own-cluster.md#examples). For `two-services`, it has the longer stall of the two.',
    examplesTable,
  ].join('\n\n');
  writeFileSync(page, await formatted(page, text));
}
