import type { RunRecord } from '../../../lab/results/record.ts';
import { figure } from '../../document/blocks.ts';
import type { Content } from '../../document/model.ts';
import { h, inlineJson } from '../../shared/html.ts';
import { replayCommand } from '../sections/commands.ts';
import { writesEndMs } from './lanes.ts';
import { maxPoints, pointsOf, thinned } from './points.ts';
import type { ClientWrites, RunData } from './script/run-data.ts';
import { serverPeriods } from './server-states.ts';

/**
 * The panel that shows a moment of the run. It is empty and hidden until the page's script fills it, with
 * the data here and with the rows of the table of events.
 */
export function inspector(record: RunRecord): Content {
  return figure(h`<aside id="inspector" aria-labelledby="inspector-title" tabindex="-1" hidden>
<div class="toolbar"><p id="inspector-title" aria-live="polite"></p>
<button type="button" name="previous" aria-label="Previous event">←<span> Previous event</span></button>
<button type="button" name="next" aria-label="Next event"><span>Next event </span>→</button>
<button type="button" name="close" aria-label="Close">✕</button></div>
<ul class="states" aria-label="States"></ul>
<div class="logs"></div>
<p class="replay" hidden>Stop a replay here: <code class="command"></code></p>
</aside>
<script type="application/json" id="run-data">${inlineJson(dataOf(record))}</script>`);
}

function dataOf(record: RunRecord): RunData {
  const writesUntilMs = writesEndMs(record);
  return {
    durationMs: record.durationMs,
    writesUntilMs,
    replay: replayCommand(record) ?? null,
    servers: serverPeriods(record, Infinity).map(({ server, periods }) => ({
      server,
      states: periods.map(({ fromMs, words, look, details }) => ({
        fromMs: Math.round(fromMs),
        words,
        look,
        details,
      })),
    })),
    faults: record.faults.flatMap(({ name, node, injectedMs, healedMs }) =>
      injectedMs === null
        ? []
        : { name, node, injectedMs: Math.round(injectedMs), healedMs: healedMs && Math.round(healedMs) },
    ),
    clients: record.clients.map(writesOf),
  };
}

function writesOf({ name, samples }: RunRecord['clients'][number]): ClientWrites {
  const points = thinned(pointsOf(samples), maxPoints);
  return {
    client: name,
    dueMs: points.map((point) => Math.round(point.dueMs)),
    latencyMs: points.map((point) => Math.round(point.latencyMs * 10) / 10),
    error: Object.fromEntries(points.flatMap((point, i) => (point.error === null ? [] : [[i, point.error]]))),
  };
}
