import type { ClientResult, RunRecord, HoldingPeriod } from '../../../lab/results/record.ts';
import { figure, paragraphs, section } from '../../document/blocks.ts';
import type { Content } from '../../document/model.ts';
import { moment } from '../../shared/figures.ts';
import { count } from '../../../lab/util/text/counted.ts';
import { timeLabel, timeTicks } from '../../shared/chart-axis.ts';
import { overlapsOf } from '../../../lab/results/cluster/overlaps.ts';
import { h, type Fragment, type Html } from '../../shared/html.ts';
import { delaySentences, holdingKinds } from '../explain/throughout.ts';
import { shortSeconds } from '../../../lab/results/figures.ts';
import { serverPeriods, stateLegend } from './server-states.ts';

interface Span {
  fromMs: number;
  toMs: number;
  text: string;
  /** The start of the span's tooltip; `text` by default. */
  about?: string;
  className: string;
}

function lane(label: string, content: Fragment, className = ''): Html {
  return h`<div class="row lane ${className}"><div class="label">${label}</div><div class="track">${content}</div></div>`;
}

/** A row with spans on the time axis; nothing if there are no spans. */
function spanLane(label: string, spans: readonly Span[], endMs: number): Fragment {
  const drawn = spans
    .filter(({ fromMs }) => fromMs < endMs)
    .map((span) => {
      const left = (Math.max(0, span.fromMs) / endMs) * 100;
      const width = (Math.min(span.toMs, endMs) / endMs) * 100 - left;
      const title = `${span.about ?? span.text}: ${moment(span.fromMs)} to ${moment(span.toMs)}, ${shortSeconds((span.toMs - span.fromMs) / 1000)}`;
      // A narrow span shows only the pieces of its text that fit whole.
      const pieces = span.text.split(/(?=, | × )/).map((piece) => h`<i>${piece}</i>`);
      return h`<span class="span ${span.className}" style="${`left:${left.toFixed(3)}%;width:${Math.max(0, width).toFixed(3)}%`}" title="${title}">${pieces}</span>`;
    });
  return spans.length > 0 && lane(label, drawn);
}

/** Renders two rows of a chart: the faults from injection to healing, and the measured windows. */
export function runLanes(record: RunRecord, endMs: number): Fragment {
  const faults = record.faults.flatMap(({ name, node, injectedMs, healedMs }) => {
    const text = `${name} ${node}${healedMs === null ? ', not healed' : ''}`;
    return injectedMs === null
      ? []
      : { fromMs: injectedMs, toMs: healedMs ?? endMs, text, className: 'fault' };
  });
  const windows = record.windows.map((window): Span => ({
    fromMs: window.startMs,
    toMs: window.endMs,
    text: window.name,
    className: 'window',
  }));
  return [spanLane('fault', faults, endMs), spanLane('window', windows, endMs)];
}

export function serverLanes(record: RunRecord, endMs: number): Fragment {
  return serverPeriods(record, endMs).map(({ server, periods }) => {
    const spans: Span[] = [];
    for (const { fromMs, toMs, words, look } of periods) {
      const last = spans.at(-1);
      if (last?.text === words) last.toMs = toMs;
      else spans.push({ fromMs, toMs, text: words, className: look });
    }
    return spanLane(server, spans, endMs);
  });
}

/** Explains the colours of the servers' rows, because a short span has no room for its text. */
export function serverLegend(record: RunRecord, endMs: number): Fragment {
  const periods = serverPeriods(record, endMs).flatMap((each) => each.periods);
  const items = Object.entries(stateLegend)
    .filter(([look]) => periods.some((period) => period.look === look))
    .map(([look, words]) => h`<li><span class="span ${look}"></span>${words}</li>`);
  return items.length > 0 && h`<ul class="colours" aria-label="Colours of the servers">${items}</ul>`;
}

/** Stretches in which a client's writes failed instead of blocking. */
export function failingLane(client: ClientResult, endMs: number): Fragment {
  const failing = client.failing.map((stretch): Span => ({
    fromMs: stretch.startMs,
    toMs: stretch.endMs,
    text: `${stretch.error} × ${count(stretch.operations)}`,
    className: 'failing',
  }));
  return spanLane('errors', failing, endMs);
}

/** Short labels for the things that only one server should hold at a time. */
const labels = { address: 'address', announcement: 'ARP', service: 'answers', replica: 'Primary' } as const;

/**
 * Renders rows such as "nfs01 Primary". ARP rows appear only if two servers announced the address at once.
 */
function holderLanes(periods: readonly HoldingPeriod[], endMs: number): Fragment {
  return holdingKinds.map((of) => {
    const own = periods.filter((period) => period.of === of);
    const nodes = [...new Set(own.map((period) => period.node))].sort();
    const shown = of === 'announcement' && overlapsOf(own).length === 0 ? [] : nodes;
    return shown.map((node) => {
      const held = own.filter((period) => period.node === node);
      const spans = held.map((period) => ({ ...period, text: node, className: 'held' }));
      return spanLane(`${node} ${labels[of]}`, spans, endMs);
    });
  });
}

/** Renders a row for each thing, such as the address, that two servers held at the same time. */
export function overlapLanes(periods: readonly HoldingPeriod[], endMs: number): Fragment {
  return holdingKinds.map((of) => {
    const both = overlapsOf(periods.filter((period) => period.of === of)).map((overlap) => ({
      ...overlap,
      text: shortSeconds((overlap.toMs - overlap.fromMs) / 1000),
      about: `two at once (${labels[of]})`,
      className: 'failing',
    }));
    return spanLane(`both: ${labels[of]}`, both, endMs);
  });
}

/** Puts rows on one time axis, on which the page's script lets the reader choose a moment. */
export function timeChart(name: string, rows: Fragment, endMs: number): Html {
  return h`<div class="chart" data-name="${name}" data-length-ms="${Math.round(endMs)}">${rows}${timeAxisLane(endMs)}</div>`;
}

function timeAxisLane(endMs: number): Html {
  const ticks = timeTicks(endMs, 12);
  const marks = ticks.map(
    (ms, i) =>
      h`<span class="tick${i % 2 === 1 && ' odd'}${ms / endMs > 0.95 && ' end'}" style="${`left:${((ms / endMs) * 100).toFixed(3)}%`}">${timeLabel(ms, ticks[1] ?? 1000)}</span>`,
  );
  return lane('', marks, 'axis');
}

/**
 * Returns when the last operation or window ended. The run itself lasts longer, to read back writes and check
 * locks.
 */
export function writesEndMs({ clients, windows }: RunRecord): number {
  let endMs = 0;
  for (const client of clients) for (const ms of client.samples.endMs) endMs = Math.max(endMs, ms);
  return windows.reduce((latest, window) => Math.max(latest, window.endMs), endMs);
}

/**
 * Renders when each server held the address, answered clients and was DRBD primary. Records store these
 * periods as `tenures`.
 */
export function holderSection(record: RunRecord): Content {
  const endMs = Math.max(record.durationMs, writesEndMs(record));
  if (endMs <= 0) return [];
  const lanes = [runLanes(record, endMs), holderLanes(record.tenures, endMs)];
  const chart = record.tenures.length > 0 && figure(timeChart('Who was active', lanes, endMs));
  return section('Who was active', [chart, paragraphs(delaySentences(record))], { id: 'holders' });
}
