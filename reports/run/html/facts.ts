import { lacksReplicas } from '../../../lab/results/cluster/twin-facts.ts';
import { listMissingWrites } from '../../../lab/results/clients/missing-writes.ts';
import { isOwnClient } from '../../../lab/results/clients/own-client.ts';
import type { ClientResult, RunRecord } from '../../../lab/results/record.ts';
import type { TimelineEvent } from '../../../lab/results/events/timeline.ts';
import { moment } from '../../shared/figures.ts';
import { count, counted } from '../../../lab/util/text/counted.ts';
import { groupBy } from '../../../lab/util/group-by.ts';
import { errorList } from '../verdict.ts';
import { h, type Content, type Html } from '../../shared/html.ts';
import { midWriteSentence, throughputsOf } from '../load.ts';
import { stallIn } from '../stall-sentences.ts';
import { collapsible, relativeUrl, table, valueTable, verdictBadge } from '../../shared/page.ts';
import { shortSeconds } from '../../../lab/results/figures.ts';

const maxErrorRows = 40;

/** Renders the checks that passed. The header of the page lists the other checks. */
export function checkSection({ checks }: RunRecord): Html {
  const passed = checks.filter(({ verdict }) => verdict === 'pass');
  if (checks.length > 0 && passed.length === 0) return h``;
  const rows = passed.map(({ name, message }) => [name, message]);
  const title = `${counted(passed.length, 'check')} passed`;
  const body =
    passed.length === 0
      ? h`<p class="note">No check was run.</p>`
      : collapsible(title, table('Checks that passed', ['Check', 'Found'], rows));
  return h`<section aria-labelledby="checks"><h2 id="checks">Checks</h2>${body}</section>`;
}

export function clientSection(record: RunRecord): Html {
  if (record.clients.length === 0) return h``;
  const windows = record.windows;
  const numeric = Array.from({ length: windows.length + 5 }, (_, i) => i + 1);
  const readBacks = record.clients.flatMap((client) =>
    client.readBacks.map((readBack) => [
      client.name,
      readBack.reader,
      count(readBack.records),
      ...(readBack.cutOff === true
        ? [`${count(readBack.lost)} missing, replica is not up to date`, count(readBack.damaged)]
        : [lossCount(readBack.lost), lossCount(readBack.damaged)]),
      listMissingWrites(readBack, 10),
    ]),
  );
  const stallHeads = windows.map((window) => `Stall, ${window.name}`);
  const rows = record.clients.map((client) => [
    client.name,
    ...windows.map((window) => stallIn(window, client.name)),
    count(client.operations),
    count(client.acknowledged),
    ...[client.lost, client.damaged].map((writes) => (isOwnClient(client.name) ? '–' : lossCount(writes))),
    errorList(client.errors) || 'none',
  ]);
  return h`<section aria-labelledby="clients"><h2 id="clients">Clients</h2>
${table('Clients', ['Client', ...stallHeads, 'Writes', 'Acknowledged', 'Lost', 'Damaged', 'Errors'], rows, { numeric })}
${loadTable(record)}${failedWritesTable(record)}
<h3>Read back afterwards</h3>
${readBacks.length === 0 ? h`<p class="note">Nothing was read back.</p>` : readBackTable(readBacks)}
${lockOutcome(record)}</section>`;
}

function loadTable(record: RunRecord): Html {
  const throughputs = throughputsOf(record);
  const sentence = midWriteSentence(record);
  if (throughputs.length === 0 && sentence === '') return h``;
  const head = ['Load', ...throughputs.map(({ heading }) => heading)];
  const row = ['Total KiB/s', ...throughputs.map(({ kibPerSecond }) => count(kibPerSecond))];
  const numeric = throughputs.map((_, i) => i + 1);
  return h`<h3>Load</h3>
${throughputs.length > 0 && table('Throughput of the load', head, [row], { numeric })}
${sentence !== '' && h`<p>${sentence}</p>`}`;
}

function readBackTable(rows: Content[][]): Html {
  const head = ['Written by', 'Read by', 'Found', 'Lost', 'Damaged', 'Affected writes'];
  return table('Acknowledged writes, read back', head, rows, { numeric: [2, 3, 4] });
}

function lockOutcome({ locks }: RunRecord): Html {
  if (locks === null || locks.outcome === 'none') return h``;
  return h`<h3>File lock</h3>
<p>${locks.outcome === 'lost' ? h`<strong class="bad">lost</strong>` : locks.outcome}: ${locks.reason}</p>`;
}

function failedWritesTable({ clients }: RunRecord): Html {
  const rows = clients
    .flatMap((client) => errorStretchesOf(client).map((stretch) => ({ ...stretch, name: client.name })))
    .sort((a, b) => a.fromMs - b.fromMs)
    .map(({ name, error, fromMs, toMs, operations }) => [
      name,
      error,
      count(operations),
      moment(fromMs),
      moment(toMs),
      shortSeconds((toMs - fromMs) / 1000),
    ]);
  if (rows.length === 0) return h``;
  return h`<h3>Failed writes</h3>
${table('Errors', ['Client', 'Error', 'Writes', 'First', 'Last', 'Duration'], rows.slice(0, maxErrorRows), { numeric: [2, 3, 4, 5] })}
${rows.length > maxErrorRows && h`<p class="note">and ${count(rows.length - maxErrorRows)} more rows.</p>`}`;
}

function lossCount(records: number | null): Content {
  if (records === null) return 'not known';
  return records === 0 ? '0' : h`<strong class="bad">${count(records)}</strong>`;
}

export function faultSection(record: RunRecord): Html {
  if (record.faults.length === 0) return h``;
  const when = (ms: number | null): string => (ms === null ? 'never' : moment(ms));
  const head = ['Fault', 'Node', 'Injected', 'Proven', 'Healed', 'Proof'];
  const rows = record.faults.map((fault) => [
    fault.name,
    fault.node,
    when(fault.injectedMs),
    when(fault.provenMs),
    when(fault.healedMs),
    fault.proof.length === 0 ? 'none' : h`<ul>${fault.proof.map((line) => h`<li>${line}</li>`)}</ul>`,
  ]);
  return h`<section aria-labelledby="faults"><h2 id="faults">Faults</h2>${table('Faults', head, rows, { numeric: [2, 3, 4] })}</section>`;
}

export function finalSection({ final, twin, measurement }: RunRecord): Html {
  if (measurement !== undefined) return h``;
  const body =
    final === null ? h`<p class="note">The final state was not read.</p>` : finalState(final, twin);
  return h`<section aria-labelledby="final"><h2 id="final">Final state</h2>${body}</section>`;
}

function finalState(final: NonNullable<RunRecord['final']>, twin: RunRecord['twin']): Html {
  const { active, expectedActive, health, replicas } = final;
  const badgeOf = (ok: boolean): Html => verdictBadge(ok ? 'pass' : 'fail');
  const rows = health.map((each) => [each.what, badgeOf(each.ok), each.problem ?? each.found]);
  if (replicas !== null)
    rows.push([`replicas identical (${replicas.method})`, badgeOf(replicas.identical), replicas.found]);
  else if (lacksReplicas(twin)) rows.push(['replicas compared', '', 'there are no replicas']);
  else rows.push(['replicas compared', verdictBadge('unknown'), 'the replicas were not compared']);
  return h`<p>Service on ${active.length === 0 ? 'no node' : active.join(' and ')}, expected on ${expectedActive}.</p>${table('Health at the end', ['Condition', 'Verdict', 'Found'], rows, { stacked: true })}`;
}

/** Errors that follow each other within this time count as one period. */
const maxGapMs = 1000;

/** A period in which a client got errors instead of blocking, from the first error to the last. */
export interface ErrorStretch {
  error: string;
  fromMs: number;
  toMs: number;
  operations: number;
}

/** Returns the periods of errors, grouped by kind of error. Periods of different kinds can overlap. */
export function errorStretchesOf({ samples }: Pick<ClientResult, 'samples'>): ErrorStretch[] {
  const failures = samples.error
    .flatMap((error, i) => (error === null ? [] : { error, endMs: samples.endMs[i] ?? 0 }))
    .sort((a, b) => a.endMs - b.endMs);
  const stretches: ErrorStretch[] = [];
  for (const { error, endMs } of [...groupBy(failures, (each) => each.error).values()].flat()) {
    const last = stretches.at(-1);
    if (last?.error !== error || endMs - last.toMs > maxGapMs)
      stretches.push({ error, fromMs: endMs, toMs: endMs, operations: 1 });
    else Object.assign(last, { toMs: endMs, operations: last.operations + 1 });
  }
  return stretches;
}

/**
 * Settings, host, clocks, versions and files of a run. The <details> are rendered open, for print and for
 * pages without JavaScript; the script closes them on a screen.
 */
export function environmentSection(record: RunRecord): Html {
  const { provider, accelerator, host } = record;
  const clocks = record.clocks.map((each) => [
    each.node,
    each.readings,
    `± ${each.uncertaintyMs.toFixed(1)} ms`,
  ]);
  const clockTable = table('Clocks', ['Node', 'Readings', 'Uncertainty'], clocks, { numeric: [1, 2] });
  const files = record.files.map((file) => h`<li><a href="${relativeUrl(file)}">${file}</a></li>`);
  return h`<section aria-labelledby="circumstances"><h2 id="circumstances">Environment</h2>
${collapsible('Settings', valueTable('Settings', 'Setting', record.settings))}
${collapsible('Host', valueTable('Host', 'What', { provider, accelerator, ...host }))}
${collapsible('Versions', versions(record))}
${collapsible('Clocks', clocks.length === 0 ? h`<p class="note">No clock was read.</p>` : clockTable)}
${record.load !== null && collapsible('CPU time', cpuTime(record.load))}
${collapsible('Files', h`<ul class="files">${files}</ul>`)}
</section>`;
}

/** Which processes got CPU time late, and who else used this host. */
function cpuTime({ watchdogs, late, steal, others }: NonNullable<RunRecord['load']>): Html {
  const peakSteal = steal.reduce((worst, stretch) => Math.max(worst, stretch.share), 0);
  const peakOfOthers = (others ?? []).reduce((worst, stretch) => Math.max(worst, stretch.share), 0);
  const rows = watchdogs.map((each) => [
    each.of,
    each.wakes,
    late.filter((wake) => wake.of === each.of).length,
    `${each.worstLateMs.toFixed(0)} ms`,
  ]);
  const delays = table('Watchdogs', ['Process', 'Wake-ups', 'Late', 'Longest delay'], rows, {
    numeric: [1, 2, 3],
  });
  return h`${rows.length === 0 ? h`<p class="note">CPU time was not measured.</p>` : delays}
${steal.length > 0 && h`<p>Withheld by the hypervisor: up to ${(peakSteal * 100).toFixed(1)} %.</p>`}
${others !== null && others.length > 0 && h`<p>Used by other programs: up to ${(peakOfOthers * 100).toFixed(1)} %.</p>`}`;
}

/** A row for each program and a column for each node. Programs whose versions differ are marked. */
function versions(record: RunRecord): Html {
  const nodes = Object.keys(record.versions);
  const programs = [...new Set(nodes.flatMap((node) => Object.keys(record.versions[node] ?? {})))].sort();
  if (programs.length === 0) return h`<p class="note">No versions were read.</p>`;
  const rows = programs.map((program) => {
    const found = nodes.map((node) => record.versions[node]?.[program]);
    const differ = new Set(found.filter((version) => version !== undefined)).size > 1;
    const name = differ ? h`${program} <em class="tag">differs</em>` : program;
    return [name, ...found.map((version) => version ?? '–')];
  });
  return table('Versions per node', ['Program', ...nodes], rows);
}

/** Where a twin differs from the user's cluster. */
export function standInSection({ twin }: RunRecord): Html {
  if (twin === undefined) return h``;
  return h`<section aria-labelledby="stand-ins"><h2 id="stand-ins">Stand-ins of the twin</h2>
<ul>${twin.standIns.map(({ file, line, text }) => h`<li>${text} <code>${file}:${line}</code></li>`)}</ul></section>`;
}

/** Everything that happened, as a table; with JavaScript it can be filtered by source, node and text. */
export function eventSection(record: RunRecord): Html {
  if (record.events.length === 0) return h``;
  const events = [...record.events].sort((a, b) => a.atMs - b.atMs);
  const sources = [...new Set(events.map((event) => event.source))].sort();
  const nodes = [...new Set(events.flatMap((event) => event.node ?? []))].sort();
  return h`<section aria-labelledby="timeline"><h2 id="timeline">Events</h2>
<form class="filter" id="event-filter" hidden>
${dropdown('source', 'Source', 'all sources', sources)}
${dropdown('node', 'Node', 'all nodes', nodes)}
<label>Text <input type="search" name="text" placeholder="any text" autocomplete="off"></label>
<label class="tick-box"><input type="checkbox" name="logs" checked> log lines</label>
<output name="shown" aria-live="polite">${counted(events.length, 'event')}</output></form>
<div class="scroll tall" role="region" tabindex="0" aria-labelledby="timeline"><table class="events" id="events">
<thead><tr><th scope="col" class="num">Time</th><th scope="col"><span title="uncertainty of the time">±</span></th><th scope="col">Source</th><th scope="col">Node</th><th scope="col">Event</th></tr></thead>
<tbody>${events.map(eventRow)}</tbody></table></div></section>`;
}

function dropdown(name: string, label: string, all: string, values: readonly string[]): Html {
  return h`<label>${label} <select name="${name}"><option value="">${all}</option>${values.map(
    (value) => h`<option value="${value}">${value}</option>`,
  )}</select></label>`;
}

function eventRow(event: TimelineEvent): Html {
  const isLog = event.kind === 'log';
  const about: Content = event.subject !== undefined && h` <span class="subject">${event.subject}</span>`;
  return h`<tr${isLog && h` class="log"`} data-source="${event.source}" data-node="${event.node ?? ''}"><td class="num">${moment(event.atMs)}</td><td class="num plus-minus note">${event.uncertaintyMs >= 0.05 && `± ${event.uncertaintyMs.toFixed(1)} ms`}</td><td class="source">${event.source}</td><td class="node">${event.node ?? ''}</td><td class="text">${
    !isLog && h`<b>${event.kind}</b>${about} `
  }${event.text}</td></tr>
`;
}
