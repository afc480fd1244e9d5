import { h, type Html } from './html.ts';

/** The allowed distances between the ticks of a time axis, in seconds. */
const timeSteps = [0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200, 14_400];

/** Returns the ticks in milliseconds from 0 to `endMs`, with at most `maxSteps` steps. */
export function timeTicks(endMs: number, maxSteps: number): number[] {
  const last = timeSteps.at(-1) ?? 1;
  const step = 1000 * (timeSteps.find((seconds) => endMs / (seconds * 1000) <= maxSteps) ?? last);
  const ticks: number[] = [];
  for (let i = 0; i * step <= endMs; i++) ticks.push(i * step);
  return ticks;
}

/** `0:30`, `12:00`; with tenths if the ticks are less than a second apart. */
export function timeLabel(ms: number, stepMs: number): string {
  const minutes = Math.floor(ms / 60_000);
  const seconds = (ms - minutes * 60_000) / 1000;
  return stepMs < 1000
    ? `${minutes}:${seconds.toFixed(1).padStart(4, '0')}`
    : `${minutes}:${String(Math.round(seconds)).padStart(2, '0')}`;
}

/** A log axis over whole decades. Values below its range are placed at its lower end. */
export interface LogAxis {
  /** Powers of ten of milliseconds, from low to high. */
  readonly decades: readonly number[];
  /** 0 at the low end, 1 at the high end. */
  position(value: number): number;
}

/**
 * Returns an axis that covers the given latencies (in ms). It starts at 0.1 ms or above, and spans at least
 * two decades.
 */
export function logAxis(values: readonly number[]): LogAxis {
  const exponents = (values.length === 0 ? [1, 100] : values).map((ms) => Math.log10(Math.max(ms, 0.1)));
  const first = Math.max(-1, Math.floor(exponents.reduce((a, b) => Math.min(a, b))));
  const last = Math.max(first + 2, Math.ceil(exponents.reduce((a, b) => Math.max(a, b)) - 1e-9));
  const decades = Array.from({ length: last - first + 1 }, (_, i) => 10 ** (first + i));
  return {
    decades,
    position: (value) => {
      const exponent = Math.log10(Math.max(value, 10 ** first));
      return Math.min(1, (exponent - first) / (last - first));
    },
  };
}

/** `0.1 ms`, `100 ms`, `1 s`, `10 s`. */
export function decadeLabel(ms: number): string {
  return ms >= 1000 ? `${Math.round(ms / 1000)} s` : `${ms < 1 ? ms.toFixed(1) : String(Math.round(ms))} ms`;
}

/**
 * The size of the viewBox of a chart. The drawing is stretched to fit the page, while strokes and dots keep
 * their size.
 */
export const chartWidth = 1000;
export const chartHeight = 100;

/** An axis below a chart. `left` is in percent of its width. */
export function valueAxis(ticks: readonly { text: string; left: number }[]): Html {
  return h`<div class="row lane axis"><div class="label"></div><div class="track">${ticks.map(
    ({ text, left }) => h`<span class="tick middle" style="left:${left.toFixed(2)}%">${text}</span>`,
  )}</div></div>`;
}
