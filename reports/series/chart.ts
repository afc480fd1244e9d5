import type { Attainment } from '../../lab/results/clients/objectives.ts';
import { shortSeconds } from '../../lab/results/figures.ts';
import { roundSeconds } from '../shared/figures.ts';
import { h, type Html } from '../shared/html.ts';

/** A bar of a chart. */
interface DrillBar extends Attainment {
  /** The number of its row in the table. */
  number: number;
  date: string;
  /** True if it has missed its objective, or has lost writes without one. */
  isBad: boolean;
}

/** With more columns than this, only some have a label. */
const maxLabels = 8;

export const chartStyle = `
.drills{--gutter:3.75rem;margin-top:1.75rem;padding-right:1.75rem}
.drills .plot{display:flex;height:11rem}
.drills *{-webkit-print-color-adjust:exact;print-color-adjust:exact}
.rule{position:absolute;left:0;right:0;border-top:1px solid var(--line)}
.column{position:relative;flex:1 1 0;min-width:0}
.amount{position:absolute;bottom:0;left:50%;width:min(60%,3rem);min-height:2px;transform:translateX(-50%);background:var(--dot)}
.missed{background:repeating-linear-gradient(135deg,var(--fail) 0 5px,var(--fail-tint) 5px 7px)}
.value{position:absolute;left:50%;transform:translateX(-50%);margin-bottom:2px;padding:0 .2rem;font-size:.75rem;line-height:1.2;white-space:nowrap;background:var(--page)}
.objective{position:absolute;left:0;right:0;border-top:2px dashed var(--ink)}
.dates{display:flex;margin-top:.3rem;font-size:.75rem;color:var(--soft)}
.dates span{flex:1 1 0;min-width:0;display:flex;flex-direction:column;align-items:center;white-space:nowrap}
.drills figcaption{margin-left:var(--gutter);max-width:none}
.swatch{display:inline-block;width:1.4rem;height:.7rem;margin:0 .35rem 0 1rem}
.swatch:first-child{margin-left:0}
.swatch.measured{background:var(--dot)}
.swatch.line{height:.35rem;border-top:2px dashed var(--ink)}
@media screen and (max-width:46rem){.crowded .dates time,.crowded .value{display:none}}
`;

/** Returns round values from 0 to just above the highest one. */
function levelsUpTo(highest: number): number[] {
  const decade = 10 ** Math.floor(Math.log10(highest / 4));
  const step = decade * ([1, 2, 5].find((factor) => 4 * factor * decade >= highest) ?? 10);
  return Array.from({ length: Math.floor(highest / step) + 2 }, (_, n) => n * step);
}

/** Renders a bar for each drill, and a line at the objective that it had. The table has the same figures. */
export function barChart(columns: readonly DrillBar[], figureName: string, objectiveName: string): Html {
  const values = columns.flatMap(({ figure, objectiveSeconds }) => [
    figure?.seconds ?? 0,
    objectiveSeconds ?? 0,
  ]);
  const levels = levelsUpTo(Math.max(0.5, ...values));
  const top = levels.at(-1) ?? 1;
  const share = (seconds: number): string => `${((100 * seconds) / top).toFixed(2)}%`;
  const every = Math.ceil(columns.length / maxLabels);
  const hasLabel = (n: number): boolean => (columns.length - 1 - n) % every === 0;
  const bars = columns.map((column) => {
    const { figure, objectiveSeconds, isBad } = column;
    const height = share(figure?.seconds ?? 0);
    return h`<div class="column">${[
      figure !== undefined && h`<div class="amount${isBad && ' missed'}" style="height:${height}"></div>`,
      objectiveSeconds !== undefined &&
        h`<div class="objective" style="bottom:${share(objectiveSeconds)}"></div>`,
      (every <= 2 || figure === undefined) &&
        h`<span class="value" style="bottom:${height}">${valueOf(column)}</span>`,
    ]}</div>`;
  });
  const dates = columns.map(
    ({ number, date }, n) => h`<span>${hasLabel(n) && h`<b>${number}</b><time>${date}</time>`}</span>`,
  );
  const labels = levels.map(
    (level) => h`<span class="level" style="top:${share(top - level)}">${roundSeconds(level)}</span>`,
  );
  const rules = levels.slice(1).map((level) => h`<div class="rule" style="bottom:${share(level)}"></div>`);
  return h`<figure class="chart drills${columns.length > 4 && ' crowded'}">
<div role="img" aria-label="The ${figureName} of each measurement; the table has the figures">
<div class="row"><div class="label">${labels}</div><div class="plot">${rules}${bars}</div></div>
<div class="row"><div></div><div class="dates">${dates}</div></div></div>
<figcaption><span class="swatch measured"></span>${figureName}<span class="swatch missed"></span>too high<span class="swatch line"></span>${objectiveName} of that measurement</figcaption></figure>`;
}

function valueOf({ figure }: DrillBar): string {
  if (figure === undefined) return '?';
  return `${figure.isLowerBound ? '≥ ' : ''}${figure.seconds === 0 ? '0 s' : shortSeconds(figure.seconds)}`;
}
