import { withStallsUntilRepair } from '../../../lab/results/clients/final-repair.ts';
import type { ClientResult, RunRecord } from '../../../lab/results/record.ts';
import { figure, section } from '../../document/blocks.ts';
import type { Content } from '../../document/model.ts';
import { latency, moment } from '../../shared/figures.ts';
import { count } from '../../../lab/util/text/counted.ts';
import {
  chartHeight,
  chartWidth,
  decadeLabel,
  logAxis,
  timeTicks,
  type LogAxis,
} from '../../shared/chart-axis.ts';
import { h, type Html } from '../../shared/html.ts';
import {
  failingLane,
  overlapLanes,
  runLanes,
  serverLanes,
  serverLegend,
  timeChart,
  writesEndMs,
} from './lanes.ts';
import { maxPoints, pointsOf, thinned, type Point } from './points.ts';
import { shortSeconds } from '../../../lab/results/figures.ts';

/**
 * Renders a panel for each client with its write latency on a log axis, and the faults and server states on
 * the same time axis.
 */
export function latencySection(record: RunRecord): Content {
  const endMs = writesEndMs(record);
  const drawn = record.clients.map((client): Series => {
    const all = pointsOf(client.samples);
    return { client, all, points: thinned(all, maxPoints) };
  });
  if (endMs <= 0 || drawn.every(({ all }) => all.length === 0)) return [];
  const axis = logAxis(drawn.flatMap(({ all }) => all.map((point) => point.latencyMs)));
  const isThinned = drawn.some(({ all, points }) => points.length < all.length);
  const rows = [
    runLanes(record, endMs),
    drawn.map((series) => [panel(record, series, axis, endMs), failingLane(series.client, endMs)]),
    serverLanes(record, endMs),
    overlapLanes(record.tenures, endMs),
  ];
  const chart = h`<figure>
${timeChart('Writes and servers', rows, endMs)}
${serverLegend(record, endMs)}
<p class="readout" hidden>Choose a moment in the chart, or an underlined time or phase, to see the states and logs.</p>
<figcaption>Each dot is a write: when it was due, and how long it took.${
    isThinned &&
    ' There are too many to draw, so only the slowest and the fastest write of each time slice are shown.'
  }</figcaption>
</figure>`;
  return section('How long each write took', figure(chart), { id: 'latency', look: 'latency untitled' });
}

/** The operations of a client. `points` is the subset of `all` that is drawn. */
interface Series {
  client: ClientResult;
  all: Point[];
  points: Point[];
}

function panel(record: RunRecord, { client, all, points }: Series, axis: LogAxis, endMs: number): Html {
  const ticks = timeTicks(endMs, 12);
  const edges = record.windows.flatMap((window) => [window.startMs, window.endMs]);
  const share = (ms: number): number => Math.min(Math.max(ms, 0), endMs) / endMs;
  const percent = (ms: number): string => `${(share(ms) * 100).toFixed(3)}%`;
  const x = (ms: number): string => (share(ms) * chartWidth).toFixed(1);
  const y = (ms: number): string => ((1 - axis.position(ms)) * chartHeight).toFixed(2);
  const dots = (some: readonly Point[]): string =>
    some.map((point) => `M${x(point.dueMs)} ${y(point.latencyMs)}h0`).join('');
  const band = (name: string, fromMs: number, toMs: number): Html => {
    const width = ((Math.min(toMs, endMs) - Math.max(0, fromMs)) / endMs) * chartWidth;
    return h`<rect class="${name}" x="${x(fromMs)}" y="0" width="${Math.max(0, width).toFixed(1)}" height="${chartHeight}"/>`;
  };
  const ofWindows = withStallsUntilRepair(record).windows.flatMap((window) =>
    window.stalls.filter((stall) => stall.client === client.name),
  );
  // A stall that spans several windows is drawn once, with its whole length.
  const stalls = ofWindows.filter(
    (stall) => ofWindows.findLast(({ startMs }) => startMs === stall.startMs) === stall,
  );
  return h`<div class="row panel"><div class="label"><b>${client.name}</b>${axis.decades.map(
    (ms, i) =>
      (axis.decades.length - 1 - i) % 2 === 0 &&
      h`<span class="level" style="${`top:${y(ms)}%`}">${decadeLabel(ms)}</span>`,
  )}</div>
<div class="plot"><svg role="img" aria-label="${screenReaderText(client, all)}" viewBox="0 0 ${chartWidth} ${chartHeight}" preserveAspectRatio="none">
${record.faults.map((fault) => fault.injectedMs !== null && band('fault', fault.injectedMs, fault.healedMs ?? endMs))}
${stalls.map((stall) => band('stall', stall.startMs, stall.endMs))}
<path class="grid" d="${ticks.map((ms) => `M${x(ms)} 0V${chartHeight}`).join('')}${axis.decades.map((ms) => `M0 ${y(ms)}H${chartWidth}`).join('')}"/>
<path class="edge" d="${edges.map((ms) => `M${x(ms)} 0V${chartHeight}`).join('')}"/>
<path class="dots" d="${dots(points.filter((point) => point.error === null))}"/>
<path class="errors" d="${dots(points.filter((point) => point.error !== null))}"/></svg>
${stalls
  .filter((stall) => (stall.endMs - stall.startMs) / endMs > 0.01)
  .map(
    (stall) =>
      h`<span class="caption" style="${stall.startMs / endMs > 0.7 ? `right:${percent(endMs - stall.endMs)}` : `left:${percent(stall.startMs)}`}">${stall.open ? '> ' : ''}${shortSeconds(stall.seconds)}</span>`,
  )}</div></div>`;
}

function screenReaderText(client: ClientResult, points: readonly Point[]): string {
  const good = points.filter((point) => point.error === null);
  const failed = points.length - good.length;
  const errors = failed === 0 ? '' : `; ${count(failed)} failed`;
  if (good.length === 0)
    return `${client.name}: none of ${count(points.length)} writes was acknowledged${errors}.`;
  const sorted = good.map((point) => point.latencyMs).sort((a, b) => a - b);
  const slowest = good.reduce((a, b) => (b.latencyMs > a.latencyMs ? b : a));
  return `${client.name}: ${count(good.length)} writes acknowledged, median ${latency(sorted[Math.ceil(sorted.length / 2) - 1] ?? 0)}, slowest ${latency(slowest.latencyMs)} (due at ${moment(slowest.dueMs)})${errors}.`;
}
