import { shortSeconds } from '../../shared/figures.ts';
import { counted } from '../../../lab/util/counted.ts';
import { h } from '../../shared/html.ts';
import type { Content, Html } from '../../shared/html.ts';
import { verdictBadge } from '../../run/html/head.ts';
import type { CellView, NightView, RunView } from '../view.ts';
import { cellWords, findingWords, runName, signedPercent, signedSeconds } from '../words.ts';
import { errorList } from '../../run/verdict.ts';
import { phaseComparison } from './phase-bars.ts';
import { stripPlot } from './strip.ts';

/** Each regression with its plots, phases and runs. */
export function regressionSection({ regressed: cells }: NightView): Html {
  return h`<section aria-labelledby="regressions"><h2 id="regressions">Regressions</h2>
${cells.length === 0 ? h`<p>No regressions.</p>` : cells.map(article)}</section>`;
}

export function noticeSection({ noticed: cells }: NightView): Html {
  if (cells.length === 0) return h``;
  return h`<section aria-labelledby="notices"><h2 id="notices">Improvements and notices</h2>
${cells.map(article)}</section>`;
}

function article(cell: CellView): Html {
  const { judged } = cell;
  const title = `${cell.id}-title`;
  return h`<article class="${`finding ${judged.verdict}`}" id="${cell.id}" tabindex="-1" aria-labelledby="${title}">
<h3 id="${title}">${cell.cell.scenario} on ${cell.row} ${cellBadge(cell)}</h3>
${figures(cell)}
<ul class="told">${cell.findings.map(
    ({ kind, weight, message, runs }) =>
      h`<li><em class="tag ${weight}">${findingWords[kind]}</em> <span>${message}${runs.length > 0 && h` <span class="note">in ${shownBy(runs, cell)}</span>`}</span></li>`,
  )}</ul>
${stripPlot(judged.before, judged.now)}
${phaseComparison(cell)}
${
  judged.suspects.length > 0 &&
  h`<h4>Changed since the accepted history</h4><ul class="suspects">${judged.suspects.map((suspect) => h`<li><code>${suspect}</code></li>`)}</ul>`
}
<h4>Runs</h4>${runList(cell)}</article>`;
}

export function cellBadge({ judged }: CellView): Html {
  const { word, sign } = cellWords[judged.verdict];
  return h`<span class="badge ${judged.verdict}"><span aria-hidden="true">${sign}</span> ${word}</span>`;
}

/** Median before and tonight, and the probability that the difference is due to chance. */
function figures({ judged, medianSeconds, beforeSeconds }: CellView): Html {
  if (medianSeconds === null) return h``;
  if (beforeSeconds === null)
    return h`<p class="stall"><b>${shortSeconds(medianSeconds)}</b> median stall</p>`;
  const { shift } = judged;
  return h`<p class="stall"><b>${shortSeconds(medianSeconds)}</b> median stall, before ${shortSeconds(beforeSeconds)}${
    shift !== null &&
    h`: ${signedSeconds(shift.seconds)}, ${signedPercent(shift.share)}${shift.pValue !== null && h` <span class="note">p ${chance(shift.pValue)}</span>`}`
  }</p>`;
}

function chance(pValue: number): string {
  return pValue < 0.0001 ? '< 0.0001' : `= ${pValue.toFixed(4)}`;
}

function shownBy(runs: readonly string[], cell: CellView): Content {
  return runs.map((id, i) => {
    const own = cell.runs.find(({ attempt }) => attempt.run === id);
    return h`${i > 0 && ', '}${own === undefined ? h`<code>${id}</code>` : runLink(own, runName(own))}`;
  });
}

/** Each run with its stall and verdict, linked to its own page. */
export function runList(cell: CellView): Html {
  if (cell.runs.length === 0) return h`<p class="note">None.</p>`;
  return h`<ul class="runs">${cell.runs.map((run) => {
    const stall = run.summary?.stallSeconds ?? null;
    const found =
      run.attempt.outcome === 'infrastructure'
        ? 'not measured'
        : stall === null
          ? 'no stall'
          : shortSeconds(stall);
    return h`<li>${runLink(run, runName(run))} ${found} ${verdictBadge(run.verdict)}${failures(run)}</li>`;
  })}</ul>`;
}

function failures({ summary }: RunView): Content {
  if (summary === null) return h` <span class="note">its record is missing</span>`;
  const errors = errorList(summary.errors);
  const { lost, damaged, lock } = summary;
  const notes = [
    ...(summary.broken === null ? [] : [summary.broken]),
    ...((lost ?? 0) === 0 ? [] : [`${counted(lost ?? 0, 'write')} lost`]),
    ...((damaged ?? 0) === 0 ? [] : [`${counted(damaged ?? 0, 'write')} damaged`]),
    ...(lock === 'lost' ? ['a client lost its NFS lock'] : []),
    ...(errors === '' ? [] : [errors]),
    ...(summary.broken === null ? summary.failed.map(({ name, message }) => `${name}: ${message}`) : []),
  ];
  return notes.length > 0 && h` <span class="note">${notes.join('; ')}</span>`;
}

function runLink({ page, attempt }: RunView, name: string): Html {
  return page === null
    ? h`<span title="${attempt.run}">${name}</span>`
    : h`<a href="${page}" title="${attempt.run}">${name}</a>`;
}
