import type { RunSummary } from '../lab/results/run-summary.ts';
import type { NightDocument } from '../reports/night/json.ts';
import { tableLine } from '../reports/shared/markdown.ts';

/** The text of each cell, by `stack/scenario`. */
export type Results = ReadonlyMap<string, string>;

export const notMeasured = '**not measured**';
/** Ends a cell that was measured with earlier code. */
export const outdated = ' †';

export function isDue(text = notMeasured): boolean {
  return text === notMeasured || text.endsWith(outdated);
}

/** Lists the cells whose verdict is not the one shown. A cell that the night could not measure counts as changed; a new one does not. */
export function changedVerdicts(
  shown: Results,
  measured: Results,
  keys: readonly string[],
): { key: string; was: string; is: string }[] {
  const verdict = (text: string): string | undefined => text.split(' ')[0];
  return keys
    .map((key) => ({ key, was: shown.get(key) ?? notMeasured, is: measured.get(key) ?? notMeasured }))
    .filter(({ was, is }) => is === notMeasured || (was !== notMeasured && verdict(was) !== verdict(is)));
}

/** Returns a Markdown table with a row for each scenario and a column for each stack. */
export function resultsTable(
  results: Results,
  stacks: readonly string[],
  scenarios: readonly string[],
): string {
  const head = ['scenario', ...stacks.map((stack) => `\`${stack}\``)];
  const rows = scenarios.flatMap((scenario) => {
    const texts = stacks.map((stack) => results.get(`${stack}/${scenario}`) ?? '–');
    return texts.every((text) => text === '–') ? [] : [[`\`${scenario}\``, ...texts]];
  });
  return [head, head.map(() => '-'), ...rows].map(tableLine).join('\n');
}

/** Reads the tables that `resultsTable` wrote. */
export function resultsIn(markdown: string): Results {
  const results = new Map<string, string>();
  for (const [table] of markdown.matchAll(/^\| scenario .*(?:\n\|.*)+/gm)) {
    const [stacks = [], , ...rows] = table.split('\n').map((line) =>
      line
        .replaceAll('`', '')
        .split(/ *\| */)
        .slice(1, -1),
    );
    for (const [scenario = '', ...texts] of rows)
      for (const [i, text] of texts.entries())
        if (text !== '–') results.set(`${stacks[i + 1] ?? ''}/${scenario}`, text);
  }
  return results;
}

/** Leaves out the cells that the night did not reach. */
export function resultsOf({ cells }: NightDocument): Results {
  return new Map(
    cells
      .filter(({ runs }) => runs.length > 0)
      .map(({ cell, runs }) => [
        cell.key,
        resultOf(runs.find(({ outcome }) => outcome === 'measured')?.summary),
      ]),
  );
}

function resultOf(run: RunSummary | null | undefined): string {
  if (run === null || run === undefined) return notMeasured;
  const stalls = [run, ...run.windows].map(
    ({ stallSeconds, phases }) =>
      (phases.some(({ name }) => name === 'open') ? 'over ' : '') + (stallSeconds?.toFixed(1) ?? '?'),
  );
  const lost = (run.lost ?? 0) + (run.damaged ?? 0);
  return `${run.verdict === 'pass' ? 'pass' : `**${run.verdict}**`} ${stalls.join(', ')}${lost > 0 ? `; ${lost} lost` : ''}`;
}
