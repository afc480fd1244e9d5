import type { CellJudgement } from '../../lab/results/judgement.ts';
import type { Night } from '../../lab/results/night.ts';
import type { NightReport } from '../../lab/results/night-report.ts';
import { count, counted } from '../../lab/util/counted.ts';
import { spoken } from '../../lab/util/duration.ts';
import { h, htmlText, type Html } from '../shared/html.ts';
import { unbroken, wallTime } from '../run/html/head.ts';
import { pageHead } from '../shared/html-head.ts';
import { noticeSection, regressionSection } from './page/findings.ts';
import { matrixSection } from './page/matrix.ts';
import { cellSection, factSection, gapSection } from './page/rest.ts';
import { nightStyle } from './page/style.ts';
import { nightView, type NightView } from './view.ts';
import { nightWords } from './words.ts';

/** Renders a night as a self-contained page that links to the pages of its runs. */
export function renderNightHtml(report: NightReport): string {
  const view = nightView(report);
  const { night, judgement } = report;
  const head = pageHead(`${nightWords[judgement.verdict].word}: ${night.id}`, { ownStyle: nightStyle });
  return htmlText(h`${head}
<body>
<a class="skip" href="#matrix">Skip to the matrix</a>
${header(view)}
<main>
${figures(view)}
${matrixSection(view)}
${regressionSection(view)}
${noticeSection(view)}
${gapSection(view)}
${cellSection(view)}
${factSection(view)}
</main>
<footer class="note"><p>Night ${night.id}. docs/nightly.md explains this page.</p></footer>
</body>
</html>
`);
}

function header({ report: { night, judgement } }: NightView): Html {
  const { word, sign } = nightWords[judgement.verdict];
  return h`<header class="top"><p class="what"><span class="badge ${judgement.verdict}"><span aria-hidden="true">${sign}</span> ${word}</span> <b>${night.id}</b></p>
<h1>${unbroken(judgement.sentence)}</h1>
<p class="meta">${night.hostClass} · ${night.provider} · <time datetime="${night.startedAt}">${wallTime(night.startedAt)}</time> · ${lengthOf(night)}${
    night.shard !== null && ` · shard ${night.shard.index} of ${night.shard.of}`
  }</p></header>`;
}

/** `took 7 h 12 min`. The length is unknown if the clock was set back during the night. */
function lengthOf({ startedAt, endedAt }: Night): string {
  if (endedAt === null) return 'unfinished';
  const seconds = (Date.parse(endedAt) - Date.parse(startedAt)) / 1000;
  return seconds >= 0 ? `took ${spoken(seconds)}` : 'length unknown';
}

function figures(view: NightView): Html {
  const measured = view.cells.reduce((sum, cell) => sum + cell.measured.length, 0);
  const broken = view.cells.reduce((sum, cell) => sum + cell.infrastructure.length, 0);
  const cells = (verdict: CellJudgement['verdict']): number =>
    view.cells.filter(({ judged }) => judged.verdict === verdict).length;
  const regressed = view.regressed.length;
  const open = cells('unknown') + cells('not-run');
  const first = cells('first-night');
  return h`<section aria-label="Key figures"><dl class="figures">
${figure('Regressed', regressed, `of ${count(view.cells.length)} cells`, regressed > 0 ? 'fail' : 'plain')}
${figure('Improved', cells('improved'), `of ${count(view.cells.length)} cells`, 'plain')}
${figure('Unchanged', cells('unchanged'), `of ${count(view.cells.length)} cells`, 'plain')}
${first > 0 && figure('First night', first, 'without history', 'plain')}
${figure('No result', open, 'unknown or not run', open > 0 ? 'unknown' : 'plain')}
${figure('Measured', measured, `runs; ${counted(broken, 'infrastructure failure')}`, 'plain')}
</dl></section>`;
}

function figure(name: string, value: number, note: string, tone: 'fail' | 'unknown' | 'plain'): Html {
  return h`<div class="${tone}"><dt>${name}</dt><dd><b>${count(value)}</b><span>${note}</span></dd></div>`;
}
