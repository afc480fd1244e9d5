import type { RunSummary } from '../lab/results/run-summary.ts';
import type { NightDocument } from '../reports/night/json.ts';

/** The text of each cell, by `stack/scenario`. */
export type Results = ReadonlyMap<string, string>;

export const notMeasured = '**not measured**';
/** Ends a cell that shows only a verdict, because its figures are due to be measured. */
export const outdated = ' †';

/** Returns the first word of a cell, e.g. `pass` or `**fail**`. */
export function verdictOf(text: string): string {
  return text.split(' ')[0] ?? '';
}

/**
 * Returns the text of a cell that is due to be measured. It keeps the verdict, and whether writes were lost.
 */
export function withoutFigures(text: string): string {
  if (isDue(text)) return text;
  return verdictOf(text) + (text.endsWith(' lost') ? ' with lost writes' : '') + outdated;
}

export function isDue(text = notMeasured): boolean {
  return text === notMeasured || text.endsWith(outdated);
}

/**
 * Lists the cells whose verdict is not the one shown. A cell that the night could not measure counts as
 * changed; a new one does not.
 */
export function changedVerdicts(
  shown: Results,
  measured: Results,
  keys: readonly string[],
): { key: string; was: string; is: string }[] {
  return keys
    .map((key) => ({ key, was: shown.get(key) ?? notMeasured, is: measured.get(key) ?? notMeasured }))
    .filter(({ was, is }) => is === notMeasured || (was !== notMeasured && verdictOf(was) !== verdictOf(is)));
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
  return [head, head.map(() => '-'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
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
  const verdict = run.verdict === 'pass' ? 'pass' : `**${run.verdict}**`;
  const lost = (run.lost ?? 0) + (run.damaged ?? 0);
  const loss = lost > 0 ? `; ${lost} lost` : '';
  return `${verdict} ${longestStallOf(run)}${loss}`;
}

/**
 * Returns the longest stall of any window and service, e.g. `13.5 s`, or `over 20.0 s` if it had not ended.
 */
function longestStallOf(run: RunSummary): string {
  const stalls = [run, ...run.windows].flatMap(({ stallSeconds, phases }) =>
    stallSeconds === null
      ? []
      : { seconds: stallSeconds, isOpen: phases.some(({ name }) => name === 'open') },
  );
  const [longest] = stalls.sort((a, b) => b.seconds - a.seconds);
  if (longest === undefined) return '?';
  return `${longest.isOpen ? 'over ' : ''}${longest.seconds.toFixed(1)} s`;
}
