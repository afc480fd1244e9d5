import type { TimelineEvent } from '../../../lab/results/events/timeline.ts';
import type { RunRecord } from '../../../lab/results/record.ts';
import { counted } from '../../../lab/util/text/counted.ts';
import { figure, section } from '../../document/blocks.ts';
import type { Content, Row } from '../../document/model.ts';
import { numeric, table } from '../../document/table.ts';
import { at, code, strong, styled, withTooltip } from '../../document/text.ts';
import { moment } from '../../shared/figures.ts';
import { h, type Html } from '../../shared/html.ts';

/** The page's script finds the source, the node and the text of a row by these classes. */
const columns = [
  numeric('Time'),
  { head: withTooltip('uncertainty of the time', '±'), look: 'num plus-minus note' },
  { head: 'Source', look: 'source' },
  { head: 'Node', look: 'node' },
  { head: 'Event', look: 'text' },
];

/**
 * Everything that happened, and the log lines that the record has kept, as a table. With JavaScript it can be
 * filtered by source, node and text.
 */
export function eventSection(record: RunRecord): Content {
  const events = [...record.events, ...(record.logs ?? [])];
  if (events.length === 0) return [];
  const rows = events.toSorted((a, b) => a.atMs - b.atMs).map(eventRow);
  const all = table('Events', columns, rows, { id: 'events', look: 'events', rowHeads: null });
  return section('Events', [figure(filterForm(events)), all], { id: 'timeline' });
}

function eventRow({ atMs, uncertaintyMs, source, node, kind, subject, text }: TimelineEvent): Row {
  const uncertainty = uncertaintyMs >= 0.05 && `± ${uncertaintyMs.toFixed(1)} ms`;
  const origin = [at(atMs, moment(atMs)), uncertainty, source, node];
  if (kind === 'log') return { look: 'log', cells: [...origin, code(text)] };
  return { cells: [...origin, [strong(kind), subject && [' ', styled('subject', subject)], ` ${text}`]] };
}

function filterForm(events: readonly TimelineEvent[]): Html {
  const sources = [...new Set(events.map((event) => event.source))].sort();
  const nodes = [...new Set(events.flatMap((event) => event.node ?? []))].sort();
  return h`<form class="filter" id="event-filter" hidden>
${dropdown('source', 'Source', 'all sources', sources)}
${dropdown('node', 'Node', 'all nodes', nodes)}
<label>Text <input type="search" name="text" placeholder="any text" autocomplete="off"></label>
<label class="tick-box"><input type="checkbox" name="logs" checked> log lines</label>
<output name="shown" aria-live="polite">${counted(events.length, 'event')}</output></form>`;
}

function dropdown(name: string, label: string, all: string, values: readonly string[]): Html {
  return h`<label>${label} <select name="${name}"><option value="">${all}</option>${values.map(
    (value) => h`<option value="${value}">${value}</option>`,
  )}</select></label>`;
}
