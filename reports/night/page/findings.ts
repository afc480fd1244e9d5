import { sum, shortSeconds } from '../../../lab/results/figures.ts';
import { exactSeconds, signedPercent, signedSeconds } from '../../shared/figures.ts';
import { counted } from '../../../lab/util/text/counted.ts';
import { h, type Content, type Html } from '../../shared/html.ts';
import { verdictWords, findingWords, runName, type CellView, type NightView, type RunView } from '../view.ts';
import { errorList } from '../../run/verdict.ts';
import { phaseColour, phaseLabel } from '../../../lab/results/phases.ts';
import { phaseChanges, phaseMedians, type PhaseChange } from '../phases.ts';
import { distributionOf, type Distribution } from '../../../lab/util/statistics.ts';
import { badge, chartHeight, chartWidth, valueAxis, verdictBadge } from '../../shared/page.ts';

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
<h3 id="${title}">${cell.cell.scenario} on ${cell.row} ${badge(judged.verdict, verdictWords[judged.verdict])}</h3>
${figures(cell)}
<ul class="told">${cell.findings.map(
    ({ kind, weight, message, runs }) =>
      h`<li><em class="tag ${weight}">${findingWords[kind]}</em> <span>${message}${runs.length > 0 && h` <span class="note">in ${runLinks(runs, cell)}</span>`}</span></li>`,
  )}</ul>
${stripPlot(judged.before, judged.now)}
${phaseComparison(cell)}
${
  judged.suspects.length > 0 &&
  h`<h4>Changed since the accepted history</h4><ul class="suspects">${judged.suspects.map((suspect) => h`<li><code>${suspect}</code></li>`)}</ul>`
}
<h4>Runs</h4>${runList(cell)}</article>`;
}

/** Renders the median stall before and tonight, with the p-value of the difference. */
function figures({ judged, medianSeconds, beforeSeconds }: CellView): Html {
  if (medianSeconds === null) return h``;
  if (beforeSeconds === null)
    return h`<p class="stall"><b>${shortSeconds(medianSeconds)}</b> median stall</p>`;
  const { shift } = judged;
  return h`<p class="stall"><b>${shortSeconds(medianSeconds)}</b> median stall, previously ${shortSeconds(beforeSeconds)}${
    shift !== null &&
    h`: ${signedSeconds(shift.seconds)}, ${signedPercent(shift.share)}${shift.pValue !== null && h` <span class="note">p ${pValueText(shift.pValue)}</span>`}`
  }</p>`;
}

function pValueText(pValue: number): string {
  return pValue < 0.0001 ? '< 0.0001' : `= ${pValue.toFixed(4)}`;
}

function runLinks(runs: readonly string[], cell: CellView): Content {
  return runs.map((id, i) => {
    const run = cell.runs.find(({ attempt }) => attempt.run === id);
    return h`${i > 0 && ', '}${run === undefined ? h`<code>${id}</code>` : runLink(run)}`;
  });
}

export function runList(cell: CellView): Html {
  if (cell.runs.length === 0) return h`<p class="note">None.</p>`;
  return h`<ul class="runs">${cell.runs.map((run) => {
    const stall = run.summary?.stallSeconds ?? null;
    const measured = stall === null ? 'no stall measured' : shortSeconds(stall);
    const found = run.attempt.outcome === 'infrastructure' ? 'not measured' : measured;
    return h`<li>${runLink(run)} ${found} ${verdictBadge(run.verdict)}${failures(run)}</li>`;
  })}</ul>`;
}

function failures({ summary }: RunView): Content {
  if (summary === null) return h` <span class="note">its record is missing</span>`;
  const errors = errorList(summary.errors);
  const { lost, damaged, lock } = summary;
  const notes = [
    ...(summary.broken === null ? [] : [summary.broken]),
    ...(lost ? [`${counted(lost, 'write')} lost`] : []),
    ...(damaged ? [`${counted(damaged, 'write')} damaged`] : []),
    ...(lock === 'lost' ? ['a client lost its NFS lock'] : []),
    ...(errors === '' ? [] : [errors]),
    ...(summary.broken === null ? summary.failed.map(({ name, message }) => `${name}: ${message}`) : []),
  ];
  return notes.length > 0 && h` <span class="note">${notes.join('; ')}</span>`;
}

function runLink(run: RunView): Html {
  return run.page === null
    ? h`<span title="${run.attempt.run}">${runName(run)}</span>`
    : h`<a href="${run.page}" title="${run.attempt.run}">${runName(run)}</a>`;
}

/**
 * The phases before and tonight as two bars with the same scale, and as a table that marks the largest
 * change.
 */
function phaseComparison(cell: CellView): Html {
  const tonight = cell.measured.flatMap(({ summary }) => summary ?? []);
  const changes = phaseChanges(phaseMedians(cell.history), phaseMedians(tonight));
  if (changes.length === 0) return h``;
  const longest = Math.max(sumOf(changes, 'beforeSeconds'), sumOf(changes, 'nowSeconds'));
  const heads = ['Before', 'Tonight', 'Change'].map(
    (name) => h`<th scope="col" role="columnheader" class="num">${name}</th>`,
  );
  const mostChanged = cell.judged.phase?.name;
  return h`<h4>Phases</h4>
${longest > 0 && [bar('Before', changes, 'beforeSeconds', longest), bar('Tonight', changes, 'nowSeconds', longest)]}
<div class="scroll" role="region" tabindex="0" aria-label="${`Phases of ${cell.cell.scenario} on ${cell.row}`}"><table class="phase-table" role="table">
<thead role="rowgroup"><tr role="row"><th scope="col" role="columnheader">Phase</th>${heads}<th scope="col" role="columnheader" class="governed">Governed by</th></tr></thead>
<tbody role="rowgroup">${changes.map((change, i) => phaseRow(change, i, change.name === mostChanged))}</tbody></table></div>
<p class="note">Medians of each phase over the runs in which its end was observed; they need not add up to the median stall. A dash means that the phase was not observed.</p>`;
}

function phaseRow(change: PhaseChange, i: number, hasChangedMost: boolean): Html {
  const seconds = (value: number | null): string => (value === null ? '–' : exactSeconds(value));
  const { beforeSeconds, nowSeconds, differenceSeconds, governedBy } = change;
  return h`<tr role="row"><th scope="row" role="rowheader"><span class="key p${phaseColour(change.name)}" aria-hidden="true">${i + 1}</span>${phaseLabel(change.name)}${
    hasChangedMost && h` <em class="tag grown">changed most</em>`
  }</th><td role="cell" class="num">${seconds(beforeSeconds)}</td><td role="cell" class="num">${seconds(nowSeconds)}</td><td role="cell" class="num">${
    differenceSeconds === null ? '–' : signedSeconds(differenceSeconds)
  }</td><td role="cell" class="governed">${governedBy !== null && h`<code>${governedBy}</code>`}</td></tr>
`;
}

type Side = 'beforeSeconds' | 'nowSeconds';

function bar(name: string, changes: readonly PhaseChange[], side: Side, longest: number): Html {
  const total = sumOf(changes, side);
  if (total === 0)
    return h`<div class="row bars"><div class="label">${name}</div><p class="note">nothing observed</p></div>`;
  const phases = changes.flatMap(({ name: phase, [side]: seconds }, i) =>
    seconds === null ? [] : { phase, seconds, i, text: `${phaseLabel(phase)} ${shortSeconds(seconds)}` },
  );
  const parts = phases.map(
    ({ phase, seconds, i, text }) =>
      seconds > 0 &&
      h`<span class="part p${phaseColour(phase)}" style="${`flex-grow:${((seconds / total) * 1000).toFixed(3)}`}" title="${text}"><b>${i + 1}</b><i>${phaseLabel(phase)}</i></span>`,
  );
  return h`<div class="row bars"><div class="label">${name}</div><div class="bar" role="img" aria-label="${name}: ${phases.map(({ text }) => text).join(', ')}" style="${`width:${((total / longest) * 100).toFixed(2)}%`}">${parts}</div></div>`;
}

function sumOf(changes: readonly PhaseChange[], side: Side): number {
  return sum(changes.map((change) => change[side] ?? 0));
}

/**
 * Dots that would be closer than this, in units of `chartWidth`, are stacked vertically in up to `lanes`
 * rows.
 */
const minDotDistance = 16;
const lanes = 5;

/** Plots the stalls before and tonight, with a dot for each run and a line for the median. */
function stripPlot(before: readonly number[], now: readonly number[]): Html {
  const all = [...before, ...now];
  if (all.length === 0) return h``;
  const scale = scaleOf(all);
  const rows = [
    { name: `Before, ${counted(before.length, 'run')}`, values: before, kind: 'dots' },
    { name: `Tonight, ${counted(now.length, 'run')}`, values: now, kind: 'dots tonight' },
  ];
  const median = (found: Distribution | null): Content =>
    found !== null && h`<path class="median" d="M${scale.x(found.median)} 6V94"/>`;
  const ticks = scale.ticks.map((tick) => ({ text: scale.label(tick), left: Number(scale.x(tick)) / 10 }));
  return h`<figure class="strip"><div role="img" aria-label="Stall. ${rangeInWords('Before', before)}. ${rangeInWords('Tonight', now)}.">
${rows.map(
  ({ name, values, kind }) => h`<div class="row"><div class="label">${name}</div>
<div class="plot"><svg viewBox="0 0 ${chartWidth} ${chartHeight}" preserveAspectRatio="none" aria-hidden="true"><path class="grid" d="${scale.ticks.map((tick) => `M${scale.x(tick)} 0V${chartHeight}`).join('')}"/>${median(distributionOf(values))}<path class="${kind}" d="${dots(values, scale)}"/></svg></div></div>
`,
)}${valueAxis(ticks)}</div>
<figcaption>Stall of each run; the line is the median.</figcaption></figure>`;
}

type Scale = ReturnType<typeof scaleOf>;

/** Returns an axis for the values, with steps of 1, 2 or 5. */
function scaleOf(values: readonly number[]) {
  const least = Math.min(...values);
  const most = Math.max(...values);
  const span = Math.max(most - least, most * 0.1, 0.1);
  const from = Math.max(0, least - span * 0.12);
  const to = most + span * 0.12;
  const rough = (to - from) / 5;
  const decade = 10 ** Math.floor(Math.log10(rough));
  const step = decade * ([1, 2, 5].find((each) => each * decade >= rough) ?? 10);
  const ticks: number[] = [];
  for (let i = Math.ceil(from / step); i * step <= to; i++) ticks.push(i * step);
  const digits = Math.max(0, -Math.floor(Math.log10(step) + 1e-9));
  return {
    ticks,
    x: (seconds: number) => (((seconds - from) / (to - from)) * chartWidth).toFixed(1),
    label: (seconds: number) => `${seconds.toFixed(digits)} s`,
  };
}

function dots(values: readonly number[], scale: Scale): string {
  const lastXByLane = Array.from({ length: lanes }, () => -Infinity);
  return [...values]
    .sort((a, b) => a - b)
    .map((seconds) => {
      const x = Number(scale.x(seconds));
      const free = lastXByLane.findIndex((last) => x - last >= minDotDistance);
      const lane = free >= 0 ? free : lastXByLane.indexOf(Math.min(...lastXByLane));
      lastXByLane[lane] = x;
      // From the middle outwards: 0, 1 above, 1 below, 2 above, 2 below.
      const offset = Math.ceil(lane / 2) * (lane % 2 === 1 ? -1 : 1);
      return `M${x.toFixed(1)} ${chartHeight / 2 + offset * 16}h0`;
    })
    .join('');
}

function rangeInWords(name: string, values: readonly number[]): string {
  const found = distributionOf(values);
  if (found === null) return `${name}: nothing measured`;
  return `${name}, ${counted(found.count, 'run')}: median ${shortSeconds(found.median)}, from ${shortSeconds(found.least)} to ${shortSeconds(found.worst)}`;
}
