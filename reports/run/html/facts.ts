import { lacksReplicas } from '../../../lab/results/twin-facts.ts';
import { listMissingWrites } from '../../../lab/results/missing-writes.ts';
import type { ClientResult, RunRecord } from '../../../lab/results/record.ts';
import { moment, shortSeconds } from '../../shared/figures.ts';
import { count, counted } from '../../../lab/util/counted.ts';
import { groupBy } from '../../../lab/util/group-by.ts';
import { errorList } from '../verdict.ts';
import { h, type Content, type Html } from '../../shared/html.ts';
import { stallIn } from '../stall-sentences.ts';
import { collapsible, table, verdictBadge } from '../../shared/page.ts';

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
    lossCount(client.lost),
    lossCount(client.damaged),
    errorList(client.errors) || 'none',
  ]);
  return h`<section aria-labelledby="clients"><h2 id="clients">Clients</h2>
${table('Clients', ['Client', ...stallHeads, 'Writes', 'Acknowledged', 'Lost', 'Damaged', 'Errors'], rows, { numeric })}
${failedWritesTable(record)}
<h3>Read back afterwards</h3>
${readBacks.length === 0 ? h`<p class="note">Nothing was read back.</p>` : readBackTable(readBacks)}
${lockOutcome(record)}</section>`;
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

export function finalSection({ final, twin }: RunRecord): Html {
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
