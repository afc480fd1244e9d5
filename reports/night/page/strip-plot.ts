import { shortSeconds } from '../../../lab/results/figures.ts';
import { distributionOf, type Distribution } from '../../../lab/util/distribution.ts';
import { counted } from '../../../lab/util/text/counted.ts';
import { chartHeight, chartWidth, valueAxis } from '../../shared/chart-axis.ts';
import { h, type Fragment, type Html } from '../../shared/html.ts';

/**
 * Dots that would be closer than this, in units of `chartWidth`, are stacked vertically in up to `lanes`
 * rows.
 */
const minDotDistance = 16;
const lanes = 5;

/** Plots the stalls before and tonight, with a dot for each run and a line for the median. */
export function stripPlot(before: readonly number[], now: readonly number[]): Html {
  const all = [...before, ...now];
  if (all.length === 0) return h``;
  const scale = scaleOf(all);
  const rows = [
    { name: `Before, ${counted(before.length, 'run')}`, values: before, kind: 'dots' },
    { name: `Tonight, ${counted(now.length, 'run')}`, values: now, kind: 'dots tonight' },
  ];
  const median = (found: Distribution | null): Fragment =>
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
