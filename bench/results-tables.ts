import type { RunSummary } from '../lab/results/run-summary.ts';
import type { NightDocument } from '../reports/night/json.ts';
import { tableLine } from '../reports/shared/markdown.ts';

type Cells = NightDocument['cells'];

/** Returns a Markdown table with a row for each scenario and a column for each stack. */
export function resultsTable(cells: Cells, scenarios: readonly string[]): string {
  const stacks = [...new Set(cells.map(({ cell }) => cell.stack))];
  const head = ['scenario', ...stacks.map((stack) => `\`${stack}\``)];
  const rows = scenarios.flatMap((scenario) => {
    const own = cells.filter(({ cell }) => cell.scenario === scenario);
    const texts = stacks.map((stack) => {
      const runs = own.find(({ cell }) => cell.stack === stack)?.runs;
      return runs === undefined
        ? '–'
        : resultOf(runs.findLast(({ outcome }) => outcome === 'measured')?.summary);
    });
    return own.length === 0 ? [] : [[`\`${scenario}\``, ...texts]];
  });
  return [head, head.map(() => '-'), ...rows].map(tableLine).join('\n');
}

function resultOf(run: RunSummary | null | undefined): string {
  if (run === null || run === undefined) return '**not measured**';
  const stalls = [run, ...run.windows].map(({ stallSeconds }) => stallSeconds?.toFixed(1) ?? '?');
  const lost = (run.lost ?? 0) + (run.damaged ?? 0);
  return `${run.verdict === 'pass' ? 'pass' : `**${run.verdict}**`} ${stalls.join(', ')}${lost > 0 ? `; ${lost} lost` : ''}`;
}
