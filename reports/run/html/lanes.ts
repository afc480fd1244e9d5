import type { ClientResult, RunRecord, HoldingPeriod } from '../../../lab/results/record.ts';
import { moment, shortSeconds } from '../../shared/figures.ts';
import { count } from '../../../lab/util/counted.ts';
import { timeLabel, timeTicks } from '../../shared/chart-axis.ts';
import { overlapsOf } from '../../../lab/results/overlaps.ts';
import { defectOf, isActive, stateInWords } from '../../../lab/results/state/cluster-state.ts';
import { historyOf, periodsOf } from '../../../lab/results/state/history.ts';
import { h, type Content, type Html } from '../../shared/html.ts';
import { delaySentences } from '../explain/throughout.ts';
import { unbroken } from './head.ts';

interface Span {
  fromMs: number;
  toMs: number;
  text: string;
  /** What its tip begins with; the text where not given. */
  about?: string;
  className: string;
}

/** One row of the chart beside its label, on the chart's axis of time. */
export function lane(label: string, content: Content, className = ''): Html {
  return h`<div class="row lane ${className}"><div class="label">${label}</div><div class="track">${content}</div></div>`;
}

function spans(all: readonly Span[], endMs: number): Html[] {
  return all
    .filter(({ fromMs }) => fromMs < endMs)
    .map((span) => {
      const left = (Math.max(0, span.fromMs) / endMs) * 100;
      const width = (Math.min(span.toMs, endMs) / endMs) * 100 - left;
      const title = `${span.about ?? span.text}: ${moment(span.fromMs)} to ${moment(span.toMs)}, ${shortSeconds((span.toMs - span.fromMs) / 1000)}`;
      return h`<span class="span ${span.className}" style="${`left:${left.toFixed(3)}%;width:${Math.max(0, width).toFixed(3)}%`}" title="${title}"><i>${span.text}</i></span>`;
    });
}

/** What was done to the lab: faults from injection to healing, and the windows that are measured. */
export function runLanes(record: RunRecord, endMs: number): Html[] {
  const faults = record.faults.flatMap((fault): Span[] =>
    fault.injectedMs === null
      ? []
      : [
          {
            fromMs: fault.injectedMs,
            toMs: fault.healedMs ?? endMs,
            text: `${fault.name} ${fault.node}${fault.healedMs === null ? ', not healed' : ''}`,
            className: 'fault',
          },
        ],
  );
  const windows = record.windows.map((window): Span => ({
    fromMs: window.startMs,
    toMs: window.endMs,
    text: window.name,
    className: 'window',
  }));
  return [
    ...(faults.length === 0 ? [] : [lane('fault', spans(faults, endMs))]),
    ...(windows.length === 0 ? [] : [lane('window', spans(windows, endMs))]),
  ];
}

/** A row for each server with its state. */
export function serverLanes(record: RunRecord, endMs: number): Html[] {
  const periods = periodsOf(historyOf(record), 0, endMs);
  const rows = new Map<string, Span[]>();
  for (const { fromMs, toMs, state } of periods)
    for (const [name, server] of Object.entries(state.servers)) {
      // Until its first event, the role of a server is not known.
      if (Object.keys(server.replicas).length === 0) continue;
      const [text, row] = [stateInWords(server), rows.get(name) ?? []];
      const last = row.at(-1);
      const className =
        server.power !== 'up'
          ? 'off'
          : defectOf(server) !== undefined
            ? 'degraded'
            : isActive(server)
              ? 'active'
              : 'held';
      if (last?.text === text) last.toMs = toMs;
      else row.push({ fromMs, toMs, text, className });
      rows.set(name, row);
    }
  return [...rows].sort(([a], [b]) => a.localeCompare(b)).map(([name, row]) => lane(name, spans(row, endMs)));
}

/** Stretches in which a client's writes failed instead of blocking. */
export function failingLane(client: ClientResult, endMs: number): Html | null {
  if (client.failing.length === 0) return null;
  const failing = client.failing.map((stretch): Span => ({
    fromMs: stretch.startMs,
    toMs: stretch.endMs,
    text: `${stretch.error} × ${count(stretch.operations)}`,
    className: 'failing',
  }));
  return lane('errors', spans(failing, endMs));
}

/** Who can hold what, and how the chart calls it. */
const things = { address: 'address', announcement: 'ARP', service: 'answers', replica: 'Primary' } as const;
const kinds = ['address', 'announcement', 'service', 'replica'] as const;

/** Who held the service: a row for each kind and node. ARP repeats the address, unless two servers announce it. */
export function holderLanes(periods: readonly HoldingPeriod[], endMs: number): Html[] {
  return kinds.flatMap((of) => {
    const own = periods.filter((period) => period.of === of);
    const nodes = [...new Set(own.map((period) => period.node))].sort();
    const shown = of === 'announcement' && overlapsOf(own).length === 0 ? [] : nodes;
    return shown.map((node) => {
      const held = own.filter((period) => period.node === node);
      return lane(
        `${node} ${things[of]}`,
        spans(
          held.map((period) => ({ ...period, text: node, className: 'held' })),
          endMs,
        ),
      );
    });
  });
}

/** When two servers were active at once: a row for each kind, nothing where it never happened. */
export function overlapLanes(periods: readonly HoldingPeriod[], endMs: number): Html[] {
  return kinds.flatMap((of) => {
    const both = overlapsOf(periods.filter((period) => period.of === of)).map((overlap) => ({
      fromMs: overlap.fromMs,
      toMs: overlap.toMs,
      text: shortSeconds((overlap.toMs - overlap.fromMs) / 1000),
      about: `two at once (${things[of]})`,
      className: 'failing',
    }));
    return both.length === 0 ? [] : [lane(`both: ${things[of]}`, spans(both, endMs))];
  });
}

/** The axis of time below the rows of a chart. */
export function axisLane(endMs: number): Html {
  const ticks = timeTicks(endMs, 12);
  return lane(
    '',
    ticks.map(
      (ms, i) =>
        h`<span class="tick${i % 2 === 1 && ' odd'}${ms / endMs > 0.95 && ' end'}" style="${`left:${((ms / endMs) * 100).toFixed(3)}%`}">${timeLabel(ms, ticks[1] ?? 1000)}</span>`,
    ),
    'axis',
  );
}

/** The end of the last operation or window. Runs go on after that: writes are read back, and locks checked. */
export function writesEndMs({ clients, windows }: RunRecord): number {
  let endMs = 0;
  for (const client of clients) for (const ms of client.samples.endMs) endMs = Math.max(endMs, ms);
  return windows.reduce((latest, window) => Math.max(latest, window.endMs), endMs);
}

/** Which server held the address, the service and the replica, and when. */
export function holderSection(record: RunRecord): Html {
  const endMs = Math.max(record.durationMs, writesEndMs(record));
  const sentences = delaySentences(record);
  if (endMs <= 0 || record.tenures.length + sentences.length === 0) return h``;
  return h`<section aria-labelledby="holders"><h2 id="holders">Who was active</h2>
${
  record.tenures.length > 0 &&
  h`<div class="chart">
${runLanes(record, endMs)}
${holderLanes(record.tenures, endMs)}
${axisLane(endMs)}
</div>`
}
${sentences.map((sentence) => h`<p>${unbroken(sentence)}</p>`)}</section>`;
}
