import { shortSeconds } from '../../../lab/results/figures.ts';
import type { NightPoint } from '../../../lab/results/nights/night-report.ts';
import { counted } from '../../../lab/util/text/counted.ts';
import { chartHeight } from '../../shared/chart-axis.ts';
import { h, type Html } from '../../shared/html.ts';

const maxNights = 30;
const sparklineWidth = 300;
/** The axis covers at least this share of the highest value, so that noise does not look like a change. */
const minAxisSpan = 0.5;

/** Draws the medians of the last nights as a line, with gaps for nights without a measurement. */
export function sparkline(trend: readonly NightPoint[]): Html {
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
