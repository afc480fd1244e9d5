import { shortSeconds } from '../../shared/figures.ts';
import { h, type Html } from '../../shared/html.ts';
import { cellsInRow, type CellView, type NightView } from '../view.ts';
import { cellWords, signedPercent } from '../words.ts';
import type { NightPoint } from '../../../lab/results/night-report.ts';

/**
 * Renders the table of stacks and scenarios. On a narrow screen each stack becomes a list. The roles are explicit because some
 * browsers drop those of a table that is laid out as blocks.
 */
export function matrixSection(view: NightView): Html {
  return h`<section aria-labelledby="matrix"><h2 id="matrix" tabindex="-1">Stacks and scenarios</h2>
<p class="note">Each cell shows tonight's median stall, its change from the accepted history, the verdict, and the medians of the last nights. – means that the stack is not tested with this scenario.</p>
<div class="scroll" role="region" tabindex="0" aria-labelledby="matrix"><table class="matrix" role="table">
<thead role="rowgroup"><tr role="row"><th scope="col" role="columnheader">Stack</th>${view.scenarios.map(
    (scenario) => h`<th scope="col" role="columnheader">${scenario}</th>`,
  )}</tr></thead>
<tbody role="rowgroup">${view.rows.map(
    (
      row,
    ) => h`<tr role="row"><th scope="row" role="rowheader">${row}</th>${cellsInRow(view, row).map(drawn)}</tr>
`,
  )}</tbody></table></div></section>`;
}

function drawn(cell: CellView | undefined): Html {
  if (cell === undefined)
    return h`<td class="none" role="cell"><span aria-hidden="true">–</span><span class="unseen-text">not in this night</span></td>`;
  const { verdict, shift } = cell.judged;
  const { word, sign } = cellWords[verdict];
  const { pass, fail, unknown } = cell.verdicts;
  const runs = pass + fail + unknown;
  const change = shift === null || cell.medianSeconds === null ? '' : signedPercent(shift.share);
  return h`<td class="cell ${verdict}" role="cell" data-scenario="${cell.cell.scenario}"><a href="${`#${cell.id}`}"><b>${
    cell.medianSeconds === null ? '–' : shortSeconds(cell.medianSeconds)
  }</b>${change !== '' && h` <span class="change">${change}</span>`} <span class="word"><span aria-hidden="true">${sign}</span> ${word}</span></a>${
    runs > 0 && pass < runs && h`<span class="rate">${pass} of ${runs} pass</span>`
  }${sparkline(cell.trend)}</td>`;
}

const mostNights = 30;
const across = 300;
const down = 100;
/** The axis covers at least this share of the highest value, so that noise does not look like a change. */
const leastSpan = 0.5;

/** Draws the medians of the last nights as a line, with gaps for nights without a measurement. */
function sparkline(trend: readonly NightPoint[]): Html {
  const nights = trend.slice(-mostNights);
  const values = nights.flatMap(({ medianSeconds }) => medianSeconds ?? []);
  if (values.length === 0) return h``;
  const high = Math.max(...values);
  const span = Math.max(high - Math.min(...values), high * leastSpan, 0.001);
  const middle = (high + Math.min(...values)) / 2;
  const x = (i: number): string => (((i + 0.5) * across) / nights.length).toFixed(1);
  const y = (seconds: number): string => (down * (0.5 - (0.84 * (seconds - middle)) / span)).toFixed(1);
  let line = '';
  let worse = '';
  let last = '';
  for (const [i, { medianSeconds, judged }] of nights.entries()) {
    if (medianSeconds === null) continue;
    const place = `${x(i)} ${y(medianSeconds)}`;
    const joined = (nights[i - 1]?.medianSeconds ?? null) !== null;
    const alone = !joined && (nights[i + 1]?.medianSeconds ?? null) === null;
    line += `${joined ? 'L' : 'M'}${place}${alone ? 'h0' : ''}`;
    if (i === nights.length - 1) last = `M${place}h0`;
    else if (judged === 'regressed') worse += `M${place}h0`;
  }
  return h`<span class="spark" role="img" aria-label="${inWords(nights, values)}"><svg viewBox="0 0 ${across} ${down}" preserveAspectRatio="none" aria-hidden="true"><path class="trend" d="${line}"/>${
    worse !== '' && h`<path class="worse" d="${worse}"/>`
  }${last !== '' && h`<path class="tonight" d="${last}"/>`}</svg></span>`;
}

function inWords(nights: readonly NightPoint[], values: readonly number[]): string {
  const missing = nights.length - values.length;
  const tonight = nights.at(-1)?.medianSeconds ?? null;
  return [
    `Medians of ${nights.length} ${nights.length === 1 ? 'night' : 'nights'}: ${shortSeconds(Math.min(...values))} to ${shortSeconds(Math.max(...values))}`,
    ...(missing === 0 ? [] : [`${missing} without a measurement`]),
    tonight === null ? 'none tonight' : `tonight ${shortSeconds(tonight)}`,
  ].join(', ');
}
