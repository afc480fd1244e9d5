import type { CellJudgement } from '../../lab/results/nights/judgement.ts';
import type { Night } from '../../lab/results/nights/night.ts';
import type { NightPoint, NightReport } from '../../lab/results/nights/night-report.ts';
import { count, counted, namedValues } from '../../lab/util/text/counted.ts';
import { formatDuration } from '../../lab/util/time/duration.ts';
import { h, type Content, type Html } from '../shared/html.ts';
import { noticeSection, regressionSection, runList } from './page/findings.ts';
import { knownFailureSection } from './page/known-failures.ts';
import { nightStyle } from './page/style.ts';
import { verdictWords, nightView, type CellView, type NightView } from './view.ts';
import { badge, chartHeight, renderPage, table, nonBreaking, wallTime } from '../shared/page.ts';
import { sum, shortSeconds } from '../../lab/results/figures.ts';
import { signedPercent } from '../shared/figures.ts';
import { isVirtual } from '../../lab/results/host-class.ts';

/** Renders a night as a self-contained page that links to the pages of its runs. */
export function renderNightHtml(report: NightReport): string {
  const view = nightView(report);
  const { night, judgement } = report;
  const body = h`<a class="skip" href="#matrix">Skip to the matrix</a>
${header(report)}
<main>
${figures(view)}
${knownFailureSection(view)}
${matrixSection(view)}
${regressionSection(view)}
${noticeSection(view)}
${gapSection(view)}
${cellSection(view)}
${factSection(view)}
</main>
<footer class="note"><p>Night ${night.id}. docs/nightly-reference.md explains this page.</p></footer>`;
  return renderPage(`${verdictWords[judgement.verdict].word}: ${night.id}`, body, { ownStyle: nightStyle });
}

function header({ night, judgement }: NightReport): Html {
  return h`<header class="top"><p class="what">${badge(judgement.verdict, verdictWords[judgement.verdict])} <b>${night.id}</b></p>
<h1>${nonBreaking(judgement.sentence)}</h1>
<p class="meta">${night.hostClass} · ${night.provider} · <time datetime="${night.startedAt}">${wallTime(night.startedAt)}</time> · ${lengthOf(night)}${
    night.shard !== null && ` · shard ${night.shard.index} of ${night.shard.of}`
  }</p></header>`;
}

/** Returns e.g. `took 7 h 12 min`. The length is unknown if the clock was set back during the night. */
function lengthOf({ startedAt, endedAt }: Night): string {
  if (endedAt === null) return 'unfinished';
  const seconds = (Date.parse(endedAt) - Date.parse(startedAt)) / 1000;
  return seconds >= 0 ? `took ${formatDuration(seconds)}` : 'length unknown';
}

function figures(view: NightView): Html {
  const measured = sum(view.cells.map((cell) => cell.measured.length));
  const broken = sum(view.cells.map((cell) => cell.infrastructure.length));
  const cells = (verdict: CellJudgement['verdict']): number =>
    view.cells.filter(({ judged }) => judged.verdict === verdict).length;
  const regressed = view.regressed.length;
  const knownFailures = view.knownFailures.length;
  const withoutResult = cells('unknown') + cells('not-run');
  const withoutHistory = cells('first-night');
  return h`<section aria-label="Key figures"><dl class="figures">
${figure('Regressed', regressed, `of ${count(view.cells.length)} cells`, regressed > 0 ? 'fail' : 'plain')}
${knownFailures > 0 && figure('Known failures', knownFailures, `of ${count(view.cells.length)} cells`, 'unknown')}
${figure('Improved', cells('improved'), `of ${count(view.cells.length)} cells`, 'plain')}
${figure('Unchanged', cells('unchanged'), `of ${count(view.cells.length)} cells`, 'plain')}
${withoutHistory > 0 && figure('First night', withoutHistory, 'without history', 'plain')}
${figure('No result', withoutResult, 'unknown or not run', withoutResult > 0 ? 'unknown' : 'plain')}
${figure('Measured', measured, `runs; ${counted(broken, 'infrastructure failure')}`, 'plain')}
</dl></section>`;
}

function figure(name: string, value: number, note: string, tone: 'fail' | 'unknown' | 'plain'): Html {
  return h`<div class="${tone}"><dt>${name}</dt><dd><b>${count(value)}</b><span>${note}</span></dd></div>`;
}

/**
 * Renders the table of stacks and scenarios. On a narrow screen each stack becomes a list. The ARIA roles are
 * explicit because some browsers drop the implicit roles of a table that is laid out as blocks.
 */
function matrixSection(view: NightView): Html {
  const rows = view.rows.map(
    (row) =>
      h`<tr role="row"><th scope="row" role="rowheader">${row}</th>${view.cellsInRow(row).map(matrixCell)}</tr>\n`,
  );
  return h`<section aria-labelledby="matrix"><h2 id="matrix" tabindex="-1">Stacks and scenarios</h2>
<p class="note">Each cell shows tonight's median stall, its change from the accepted history, the verdict, and the medians of the last nights. – means that the stack is not tested with this scenario.</p>
<div class="scroll" role="region" tabindex="0" aria-labelledby="matrix"><table class="matrix" role="table">
<thead role="rowgroup"><tr role="row">${columnHead('Stack')}${view.scenarios.map(columnHead)}</tr></thead>
<tbody role="rowgroup">${rows}</tbody></table></div></section>`;
}

function columnHead(name: string): Html {
  return h`<th scope="col" role="columnheader">${name}</th>`;
}

function matrixCell(cell: CellView | undefined): Html {
  if (cell === undefined)
    return h`<td class="none" role="cell"><span aria-hidden="true">–</span><span class="unseen-text">not in this night</span></td>`;
  const { verdict, shift } = cell.judged;
  const { word, sign } = verdictWords[verdict];
  const { pass } = cell.verdicts;
  const runs = cell.measured.length;
  const change = shift === null || cell.medianSeconds === null ? '' : signedPercent(shift.share);
  return h`<td class="cell ${verdict}" role="cell" data-scenario="${cell.cell.scenario}"><a href="${`#${cell.id}`}"><b>${
    cell.medianSeconds === null ? '–' : shortSeconds(cell.medianSeconds)
  }</b>${change !== '' && h` <span class="change">${change}</span>`} <span class="word"><span aria-hidden="true">${sign}</span> ${word}</span></a>${
    pass < runs && h`<span class="rate">${pass} of ${runs} pass</span>`
  }${cell.knownFailure !== null && h`<span class="rate known">known failure</span>`}${sparkline(cell.trend)}</td>`;
}

const maxNights = 30;
const sparklineWidth = 300;
/** The axis covers at least this share of the highest value, so that noise does not look like a change. */
const minAxisSpan = 0.5;

/** Draws the medians of the last nights as a line, with gaps for nights without a measurement. */
function sparkline(trend: readonly NightPoint[]): Html {
  const nights = trend.slice(-maxNights);
  const values = nights.flatMap(({ medianSeconds }) => medianSeconds ?? []);
  if (values.length === 0) return h``;
  const high = Math.max(...values);
  const span = Math.max(high - Math.min(...values), high * minAxisSpan, 0.001);
  const middle = (high + Math.min(...values)) / 2;
  const x = (i: number): string => (((i + 0.5) * sparklineWidth) / nights.length).toFixed(1);
  const y = (seconds: number): string =>
    (chartHeight * (0.5 - (0.84 * (seconds - middle)) / span)).toFixed(1);
  let line = '';
  let regressionDots = '';
  let tonightDot = '';
  for (const [i, { medianSeconds, judged }] of nights.entries()) {
    if (medianSeconds === null) continue;
    const place = `${x(i)} ${y(medianSeconds)}`;
    const joined = (nights[i - 1]?.medianSeconds ?? null) !== null;
    const alone = !joined && (nights[i + 1]?.medianSeconds ?? null) === null;
    line += `${joined ? 'L' : 'M'}${place}${alone ? 'h0' : ''}`;
    if (i === nights.length - 1) tonightDot = `M${place}h0`;
    else if (judged === 'regressed') regressionDots += `M${place}h0`;
  }
  return h`<span class="spark" role="img" aria-label="${trendInWords(nights, values)}"><svg viewBox="0 0 ${sparklineWidth} ${chartHeight}" preserveAspectRatio="none" aria-hidden="true"><path class="trend" d="${line}"/>${
    regressionDots !== '' && h`<path class="worse" d="${regressionDots}"/>`
  }${tonightDot !== '' && h`<path class="tonight" d="${tonightDot}"/>`}</svg></span>`;
}

function trendInWords(nights: readonly NightPoint[], values: readonly number[]): string {
  const missing = nights.length - values.length;
  const tonight = nights.at(-1)?.medianSeconds ?? null;
  return [
    `Medians of ${counted(nights.length, 'night')}: ${shortSeconds(Math.min(...values))} to ${shortSeconds(Math.max(...values))}`,
    ...(missing === 0 ? [] : [`${missing} without a measurement`]),
    tonight === null ? 'none tonight' : `tonight ${shortSeconds(tonight)}`,
  ].join(', ');
}

/** Runs without a measurement, and records that cannot be used. */
function gapSection({ gaps }: NightView): Html {
  if (gaps.length === 0) return h``;
  const rows = gaps.map(({ kind, name, runs, why }) => [name, runs || '–', kind, why]);
  return h`<section aria-labelledby="unmeasured"><h2 id="unmeasured">Not measured</h2>
${table('Not measured', ['Cell or record', 'Runs', 'What happened', 'Why'], rows, { stacked: true })}</section>`;
}

/**
 * Renders all cells with their figures and runs. A cell that has its own section above links to that section.
 */
function cellSection({ cells, regressed, noticed }: NightView): Html {
  const described = new Set([...regressed, ...noticed]);
  if (cells.length === 0) return h``;
  return h`<section aria-labelledby="cells"><h2 id="cells">Every cell</h2>
<div class="scroll" role="region" tabindex="0" aria-labelledby="cells"><table class="cells" role="table">
<thead role="rowgroup"><tr role="row">${['Cell', 'Verdict', 'Tonight', 'Before', 'Change', 'Runs'].map(columnHead)}</tr></thead>
<tbody role="rowgroup">${cells.map((cell) => cellRow(cell, described.has(cell)))}</tbody></table></div></section>`;
}

function cellRow(cell: CellView, hasOwnSection: boolean): Html {
  const { id, judged, medianSeconds, beforeSeconds } = cell;
  const runsBefore = counted(judged.before.length, 'run');
  const columns: [string, Content][] = [
    ['Verdict', badge(judged.verdict, verdictWords[judged.verdict])],
    ['Tonight', medianSeconds === null ? '–' : shortSeconds(medianSeconds)],
    ['Before', beforeSeconds === null ? 'no history' : `${shortSeconds(beforeSeconds)} (${runsBefore})`],
    ['Change', judged.shift === null ? '–' : signedPercent(judged.shift.share)],
    ['Runs', runList(cell)],
  ];
  return h`<tr role="row"${!hasOwnSection && h` id="${id}" tabindex="-1"`}><th scope="row" role="rowheader">${
    hasOwnSection ? h`<a href="#${id}">${cell.cell.key}</a>` : cell.cell.key
  }</th>${columns.map(([name, content]) => h`<td role="cell" data-name="${name}">${content}</td>`)}</tr>\n`;
}

/** Time, host, rules and settings of the night, and what changed since the accepted history. */
function factSection(view: NightView): Html {
  const { night, judgement } = view.report;
  const { rules } = judgement;
  const changes = view.changes.map(({ change, cells }) => [
    h`<code>${change}</code>`,
    cells.length === view.cells.length ? 'all' : cells.map(({ cell }) => cell.key).join(', '),
  ]);
  const facts = [
    ['Night', night.id],
    ['Started', wallTime(night.startedAt)],
    ['Ended', night.endedAt === null ? 'unfinished' : wallTime(night.endedAt)],
    ['Kind of host', night.hostClass],
    ['Provider', night.provider],
    ['Seed', String(night.seed)],
    ...(night.shard === null ? [] : [['Shard', `${night.shard.index} of ${night.shard.of}`]]),
    ['Smallest regression', `${signedPercent(rules.shiftShare)} and ${shortSeconds(rules.shiftSeconds)}`],
    ...(isVirtual(night.hostClass)
      ? []
      : [
          ['False alarms', `${rules.falseAlarmsPerNight} per night`],
          ['History of a cell', `${rules.leastHistory} to ${rules.mostHistory} accepted runs`],
        ]),
    ...(rules.ignoredErrors.length === 0 ? [] : [['Ignored errors', rules.ignoredErrors.join(', ')]]),
  ];
  const settings = view.cells
    .filter(({ cell }) => Object.keys(cell.settings).length > 0)
    .map(({ cell }) => [cell.key, h`<code>${namedValues(cell.settings, ' ')}</code>`]);
  const titledTable = (title: string, head: string[], rows: Content[][], stacked: boolean): Content =>
    rows.length > 0 && h`<h3>${title}</h3>${table(title, head, rows, { stacked })}`;
  return h`<section aria-labelledby="facts"><h2 id="facts">About this night</h2>
${titledTable('Changed since the accepted history', ['What', 'Cells'], changes, true)}
${titledTable('Facts', ['What', 'Value'], facts, false)}
${titledTable('Changed settings', ['Cell', 'Settings'], settings, true)}</section>`;
}
