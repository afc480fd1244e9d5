import { worstOf } from '../../lab/results/record.ts';
import { phaseLabel } from '../../lab/results/phases.ts';
import { count, counted } from '../../lab/util/text/counted.ts';
import type { Distribution } from '../../lab/util/statistics.ts';
import { summariseRepeats, type RepeatSummary } from '../repeats/repeats.ts';
import { changeTable } from '../run/html/changes.ts';
import { shownVerdict } from '../run/verdict.ts';
import { sum, shortSeconds } from '../../lab/results/figures.ts';
import { capitalised } from '../shared/figures.ts';
import { h, type Content, type Html } from '../shared/html.ts';
import { reasonsOf, runsSentence, stallsOf, stallText, worstVerdict, type ListedRun } from './listed-run.ts';
import { groupBy } from '../../lab/util/group-by.ts';
import { relativeUrl, renderPage, table, nonBreaking, verdictBadge } from '../shared/page.ts';
import { testedOnSentence, setOptions, gainInFigures } from '../run/advice-lines.ts';
import { savingsOf } from '../../lab/advice/savings.ts';
import { rangeOfAll } from '../../lab/advice/saving.ts';

const runsStyle = `
@media (min-width:46rem){.stalls td:last-child{width:55%}}
.stall-bar{display:block;height:.7rem;min-width:2px;margin:.3rem 0 .15rem;border-radius:2px;background:var(--dot)}
.stalls li{color:var(--soft);font-size:.8125rem}
`;

/** Renders the runs of one command as a self-contained page that links to the page of each run. */
export function renderRunsHtml(runs: readonly ListedRun[], missing = 0): string {
  const verdict = worstVerdict(runs, missing);
  const body = h`<header class="top ${verdict}"><p class="what">${verdictBadge(verdict)} ${[...new Set(runs.map(({ record }) => record.stack))].join(', ')}</p>
<h1>${nonBreaking(runsSentence(runs, missing))}</h1></header>
<main>
${runSection(runs)}
${changeSection(runs)}
${summariseRepeats(runs.map(({ record }) => record)).map(distributionSection)}
</main>
<footer class="note"><p>Runs of one command${runs[0] && `, starting with ${runs[0].record.id}`}.</p></footer>`;
  return renderPage(`${verdict}: ${counted(runs.length + missing, 'run')}`, body, { ownStyle: runsStyle });
}

/** Renders a row for each run, with a bar for its longest stall, and the reasons if the run did not pass. */
function runSection(runs: readonly ListedRun[]): Html {
  const longest = Math.max(...runs.map(({ record }) => worstOf(stallsOf(record))?.stallSeconds ?? 0), 0.001);
  const rows = runs.map(({ record, page }, i) => {
    const worst = worstOf(stallsOf(record));
    const reasons = reasonsOf(record);
    return [
      h`<a href="${relativeUrl(page)}">${count(i + 1)} ${record.scenario}</a> on ${record.stack}`,
      verdictBadge(shownVerdict(record)),
      [
        worst !== undefined &&
          h`<span class="stall-bar" style="${`width:${(((worst.stallSeconds ?? 0) / longest) * 100).toFixed(2)}%`}"></span>${nonBreaking(stallText(record))}`,
        reasons.length > 0 && h`<ul>${reasons.map((reason) => h`<li>${reason}</li>`)}</ul>`,
      ],
    ];
  });
  const stalls = table('Runs', ['Run', 'Verdict', 'Longest stall'], rows, { stacked: true });
  return h`<section aria-labelledby="runs" class="stalls"><h2 id="runs">Longest stall of each run</h2>${stalls}</section>`;
}

/** Renders the --set options that would shorten the stalls, each with what it would save in these runs. */
function changeSection(runs: readonly ListedRun[]): Html {
  const savings = runs
    .flatMap(({ record }) => savingsOf(record))
    .filter(({ savesSeconds }) => (savesSeconds ?? 0) > 0);
  const rows = [...groupBy(savings, ({ advice }) => setOptions(advice.set ?? []))]
    .map(([option, suggestions]) => ({
      option,
      suggestions,
      mean: sum(suggestions.map(({ savesSeconds }) => savesSeconds ?? 0)) / suggestions.length,
    }))
    .sort((a, b) => b.mean * b.suggestions.length - a.mean * a.suggestions.length);
  if (rows.length === 0) return h``;
  return h`<section aria-labelledby="changes"><h2 id="changes">What to change</h2>${changeTable(
    rows.map(({ option, suggestions }) => ({
      saves: h`<b>${nonBreaking(gainInFigures(rangeOfAll(suggestions)))}</b><span>in ${counted(suggestions.length, 'run')}</span>`,
      reason: capitalised(suggestions[0].advice.reason ?? ''),
      risk: capitalised(suggestions[0].advice.risk ?? ''),
      change: h`<code>${option}</code>`,
      tested: testedOnSentence(suggestions[0].advice),
    })),
  )}</section>`;
}

/** Median, worst and spread of runs that were repeated. */
function distributionSection(summary: RepeatSummary, i: number): Html {
  const { runs, scenario, stack, windows } = summary;
  if (runs.length === 1) return h``;
  const figures = (found: Distribution | null): Content[] =>
    found === null
      ? ['0', '–', '–', '–', '–']
      : [found.count, ...[found.median, found.worst, found.spread, found.least].map(shortSeconds)];
  const tables = windows.map(({ name, stallSeconds, open, phases }) => {
    const head = [capitalised(name), 'Runs', 'Median', 'Worst', 'Spread (IQR)', 'Best'];
    const phaseRows = phases.map((phase) => [phaseLabel(phase.name), ...figures(phase.seconds)]);
    const rows = [
      [open === 0 ? 'stall' : `stall (${open} unfinished)`, ...figures(stallSeconds)],
      ...phaseRows,
    ];
    return table(`Stalls in ${name}`, head, rows, { numeric: [1, 2, 3, 4, 5] });
  });
  return h`<section aria-labelledby="repeats-${i}"><h2 id="repeats-${i}">${scenario} on ${stack}, ${counted(runs.length, 'run')}</h2>${tables}</section>`;
}
