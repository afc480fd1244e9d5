import { rangeOfAll } from '../../lab/advice/saving.ts';
import { savingsOf } from '../../lab/advice/savings.ts';
import { sum } from '../../lab/results/figures.ts';
import { worstOf } from '../../lab/results/record.ts';
import { count, counted } from '../../lab/util/text/counted.ts';
import { cards, head, list, paragraph, section } from '../document/blocks.ts';
import { only } from '../document/formats.ts';
import { markdownText } from '../document/markdown.ts';
import type { Content, Text } from '../document/model.ts';
import { pageText } from '../document/page.ts';
import { tableOf } from '../document/table.ts';
import { bar, code, fileLink, soft, strong, verdictBadge } from '../document/text.ts';
import { repeatSection } from '../repeats/document.ts';
import { summariseRepeats } from '../repeats/repeats.ts';
import { gainInFigures, setOptions } from '../run/advice-words.ts';
import { changeTable } from '../run/sections/advice.ts';
import { shownVerdict } from '../run/verdict.ts';
import {
  reasonsOf,
  runsSentence,
  stackNamer,
  stallsOf,
  stallText,
  worstVerdict,
  type ListedRun,
} from './listed-run.ts';

const style = `
@media (min-width:46rem){.stalls td:last-child{width:55%}}
.stalls li{color:var(--soft);font-size:.8125rem}
`;

/** Renders the runs of one command as a page that links to the page of each run. */
export function renderRunsHtml(runs: readonly ListedRun[], missing = 0): string {
  const summaries = summariseRepeats(runs.map(({ record }) => record));
  const repeats = summaries.map((summary) => summary.runs.length > 1 && repeatSection(summary, summaries));
  return pageText([runsHead(runs, missing), runSection(runs), changeSection(runs), repeats], {
    title: `${worstVerdict(runs, missing)}: ${counted(runs.length + missing, 'run')}`,
    footer: `Runs of one command${runs[0] ? `, starting with ${runs[0].record.id}` : ''}.`,
    style,
  });
}

/** GitHub accepts at most 1 MiB for a job summary. */
const maxRuns = 500;

export function renderRunsMarkdown(runs: readonly ListedRun[], missing = 0): string {
  const notPassed = runs.filter(({ record }) => shownVerdict(record) !== 'pass').slice(0, maxRuns);
  const stackOf = stackNamer(runs);
  const reasons = notPassed.map(({ record }) => ({
    id: record.id,
    title: `${record.scenario} on ${stackOf(record)}`,
    content: list(reasonsOf(record)),
  }));
  return markdownText([
    runsHead(runs, missing),
    runSection(runs.slice(0, maxRuns)),
    runs.length > maxRuns && paragraph(`and ${runs.length - maxRuns} more runs`),
    section('Not passed', cards(reasons)),
  ]);
}

function runsHead(runs: readonly ListedRun[], missing: number): Content {
  return head({
    verdict: verdictBadge(worstVerdict(runs, missing)),
    subject: only('page', [...new Set(runs.map(({ record }) => record.stack))].join(', ')),
    headline: runsSentence(runs, missing),
  });
}

const longestStallOf = ({ record }: ListedRun) => worstOf(stallsOf(record));

/** A row for each run. On a page, it has a bar for the longest stall, and the reasons if the run did not pass. */
function runSection(runs: readonly ListedRun[]): Content {
  const longest = Math.max(...runs.map((run) => longestStallOf(run)?.stallSeconds ?? 0), 0.001);
  const stackOf = stackNamer(runs);
  const runLink = (run: ListedRun): Text => [
    fileLink(run.page, `${count(runs.indexOf(run) + 1)} ${run.record.scenario}`),
    ` on ${stackOf(run.record)}`,
  ];
  const stallCell = (run: ListedRun): Text => {
    const stall = longestStallOf(run);
    const reasons = only('page', list(reasonsOf(run.record)));
    return [stall && bar((stall.stallSeconds ?? 0) / longest), stallText(run.record), reasons];
  };
  const stalls = tableOf({ label: 'Runs', look: 'stacked' }, runs, [
    [{ head: 'Run', only: 'page' }, runLink],
    [{ head: 'Scenario', only: 'markdown' }, ({ record }) => record.scenario],
    [{ head: 'Stack', only: 'markdown' }, ({ record }) => stackOf(record)],
    ['Verdict', ({ record }) => verdictBadge(shownVerdict(record))],
    ['Longest stall', stallCell],
    [{ head: 'Run', only: 'markdown' }, ({ record }) => record.id],
  ]);
  return section(only('page', 'Longest stall of each run'), stalls, { id: 'runs', look: 'stalls' });
}

/** The --set options that would shorten the stalls, each with what it would save in these runs. */
function changeSection(runs: readonly ListedRun[]): Content {
  const savings = runs
    .flatMap(({ record }) => savingsOf(record))
    .filter(({ savesSeconds }) => (savesSeconds ?? 0) > 0);
  const rows = [...Map.groupBy(savings, ({ advice }) => setOptions(advice.set ?? []))]
    .map(([option, own]) => ({
      advice: own[0].advice,
      saves: [strong(gainInFigures(rangeOfAll(own))), soft(`in ${counted(own.length, 'run')}`)],
      change: code(option),
      totalSeconds: sum(own.map(({ savesSeconds }) => savesSeconds ?? 0)),
    }))
    .sort((a, b) => b.totalSeconds - a.totalSeconds);
  return section('What to change', changeTable(rows), { id: 'changes' });
}
