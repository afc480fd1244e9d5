import { shortSeconds } from '../../lab/results/figures.ts';
import { chartHeight, chartWidth, timeTicks, valueAxis } from '../shared/chart-axis.ts';
import { roundSeconds } from '../shared/figures.ts';
import { h, type Html } from '../shared/html.ts';
import type { Sweep, SweptCell, SweptWindow } from './sweep.ts';

interface Point {
  cell: SweptCell;
  window: SweptWindow;
  /** The position on the x axis, from 0 to 1. */
  x: number;
}

/**
 * Plots runs, medians and the timers' minimum against one setting, with a chart for each combination of the other
 * settings.
 */
export function sweepCharts(sweep: Sweep, window: string): Html[] {
  const axis =
    sweep.axes.find(({ values }) => values.every((value) => typeof value === 'number')) ?? sweep.axes[0];
  if (axis === undefined) return [];
  const numbers = axis.values.filter((value) => typeof value === 'number');
  const numeric = numbers.length === axis.values.length;
  const largest = Math.max(...numbers);
  const placeOf = (value: unknown): number =>
    numeric
      ? Number(value) / (largest * 1.06)
      : (axis.values.findIndex((each) => each === value) + 0.5) / axis.values.length;
  const others = sweep.axes.filter((each) => each !== axis);
  const points = sweep.cells.flatMap((cell) => {
    const own = cell.windows.find((each) => each.name === window);
    return own === undefined ? [] : { cell, window: own, x: placeOf(cell.at[axis.name]) };
  });
  const series = Map.groupBy(points, ({ cell }) =>
    others.map(({ name }) => `${name}=${String(cell.at[name] ?? '')}`).join(' '),
  );
  const values = axis.values.map((value) => ({ text: String(value), left: placeOf(value) * 100 }));
  return [...series].map(([key, own]) => chart(key, axis.name, own, topOf(points), values));
}

/** Returns the top of the y axis. All charts of a window share it, so that they can be compared. */
function topOf(points: readonly Point[]): number {
  const seconds = points.flatMap(({ window }) => [
    ...window.measured.map((each) => each.seconds),
    window.predicted?.floorSeconds ?? 0,
  ]);
  return 1.05 * Math.max(1, ...seconds);
}

function chart(
  series: string,
  setting: string,
  points: readonly Point[],
  top: number,
  values: readonly { text: string; left: number }[],
): Html {
  const x = (at: number): string => (at * chartWidth).toFixed(1);
  const y = (seconds: number): string => ((1 - seconds / top) * chartHeight).toFixed(2);
  const levels = timeTicks(top * 1000, 5).map((ms) => ms / 1000);
  const line = (secondsOf: (point: Point) => number | null | undefined): string => {
    const places = points.flatMap((point) => {
      const seconds = secondsOf(point) ?? null;
      return seconds === null ? [] : `${x(point.x)} ${y(seconds)}`;
    });
    return places.length === 0 ? '' : `M${places.join('L')}`;
  };
  const runs = points.flatMap((point) => point.window.measured.map((run) => ({ ...run, at: point.x })));
  const dots = (failed: boolean): string[] =>
    runs
      .filter((run) => (run.verdict === 'fail') === failed)
      .map((run) => `M${x(run.at)} ${y(run.seconds)}h0`);
  return h`<figure class="sweep">${series !== '' && h`<h3>${series}</h3>`}
<div class="row panel"><div class="label">${levels.map(
    (seconds) => h`<span class="level" style="${`top:${y(seconds)}%`}">${roundSeconds(seconds)}</span>`,
  )}</div>
<div class="plot"><svg role="img" aria-label="${screenReaderText(setting, points)}" viewBox="0 0 ${chartWidth} ${chartHeight}" preserveAspectRatio="none">
<path class="grid" d="${levels.map((seconds) => `M0 ${y(seconds)}H${chartWidth}`).join('')}"/>
<path class="floor" d="${line(({ window }) => window.predicted?.floorSeconds)}"/>
<path class="median" d="${line(({ window }) => window.distribution?.median)}"/>
<path class="dots" d="${dots(false)}"/>
<path class="errors" d="${dots(true)}"/></svg></div></div>
${valueAxis(values)}<p class="note axis-name">${setting}</p></figure>`;
}

function screenReaderText(setting: string, points: readonly Point[]): string {
  return points
    .map(({ cell, window }) => {
      const { distribution } = window;
      const measured =
        distribution === null
          ? 'nothing measured'
          : `median ${shortSeconds(distribution.median)}, worst ${shortSeconds(distribution.worst)} of ${distribution.count}`;
      return `${setting} ${String(cell.at[setting] ?? '')}: ${measured}`;
    })
    .join('; ');
}

export const chartLegend: Html = h`<ul class="marks"><li><i class="mark dot"></i> run</li><li><i class="mark failed"></i> failed run</li>
<li><i class="mark median"></i> median</li><li><i class="mark floor"></i> minimum from timers alone</li></ul>`;

export const sweepStyle = `
.sweep{margin-top:1rem}
.sweep .plot{height:16rem}
svg .floor{stroke:var(--strong);stroke-width:1.5;stroke-dasharray:2 3}
svg .median{stroke:var(--ink);stroke-width:1.5}
.sweep .dots{stroke-width:8}
.sweep .errors{stroke-width:9}
.axis-name{text-align:right;margin:0}
.marks{display:flex;flex-wrap:wrap;gap:.2rem 1.2rem;margin:.6rem 0 1rem;font-size:.8125rem;color:var(--soft)}
.mark{display:inline-block;width:1.4rem;height:.7rem;vertical-align:middle;margin-right:.35rem;-webkit-print-color-adjust:exact;print-color-adjust:exact}
.mark.dot{width:.55rem;height:.55rem;border-radius:50%;background:var(--dot)}
.mark.failed{width:.55rem;height:.55rem;background:var(--fail)}
.mark.median{height:0;border-top:1.5px solid var(--ink)}
.mark.floor{height:0;border-top:1.5px dotted var(--strong)}
.run{color:var(--accent);white-space:nowrap;margin-right:.4rem}
.run.fail{color:var(--fail)}
.run.unknown{color:var(--unknown)}
`;
