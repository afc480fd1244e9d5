import { withStallsUntilRepair } from '../../../lab/results/clients/final-repair.ts';
import { listMissingWrites } from '../../../lab/results/clients/missing-writes.ts';
import { shortSeconds, sum } from '../../../lab/results/figures.ts';
import { onlyConnects, writesData, type ClientResult, type RunRecord } from '../../../lab/results/record.ts';
import { count } from '../../../lab/util/text/counted.ts';
import { note, paragraph, section } from '../../document/blocks.ts';
import { except } from '../../document/formats.ts';
import type { Content, Text } from '../../document/model.ts';
import { numeric, table, tableOf, type ColumnOf } from '../../document/table.ts';
import { dash, term, titleCase, toned } from '../../document/text.ts';
import { moment } from '../../shared/figures.ts';
import { midWriteSentence, throughputsOf } from '../load.ts';
import { stallIn } from '../stall-sentences.ts';
import { errorList } from '../verdict.ts';

export function clientSection(whole: RunRecord): Content {
  if (whole.clients.length === 0) return [];
  const record = withStallsUntilRepair(whole);
  const parts = [clientTable, loadSection, failedWriteSection, readBackSection, fileLockSection];
  const content = parts.map((part) => part(record));
  return section('Clients', content, { id: 'clients' });
}

/** A terminal leaves out the columns that have nothing to say in this run. */
export function clientTable(record: RunRecord): Content {
  const { clients, windows } = record;
  const stallColumns = windows.map((window): ColumnOf<ClientResult> => [
    numeric([except('terminal', 'Stall, '), window.name]),
    ({ name }) => stallIn(window, name),
  ]);
  const lossColumn = (kind: 'lost' | 'damaged', isInTerminal: boolean): ColumnOf<ClientResult> => [
    { ...numeric(titleCase(kind)), only: isInTerminal ? undefined : 'page' },
    (client) => (writesData(client, record) ? lossCount(client[kind]) : dash),
  ];
  const hasDamage = clients.some(({ damaged }) => (damaged ?? 0) > 0);
  return tableOf('Clients', clients, [
    [{ head: titleCase('client') }, ({ name }) => name],
    ...stallColumns,
    [numeric(titleCase('writes')), ({ operations }) => count(operations)],
    [{ ...numeric('Acknowledged'), only: 'page' }, ({ acknowledged }) => count(acknowledged)],
    [{ ...numeric('errors'), only: 'terminal' }, ({ errors }) => count(sum(Object.values(errors)))],
    lossColumn('lost', !onlyConnects(record)),
    lossColumn('damaged', hasDamage),
    [{ ...numeric('Errors'), only: 'page' }, ({ errors }) => errorList(errors) || 'none'],
  ]);
}

function lossCount(writes: number | null): Text {
  if (writes === null) return 'unknown';
  return writes === 0 ? '0' : term(count(writes), 'bad');
}

export function loadSection(record: RunRecord): Content {
  const throughputs = throughputsOf(record);
  const columns = [{ head: titleCase('load') }, ...throughputs.map(({ heading }) => numeric(heading))];
  const row = [titleCase('total KiB/s'), ...throughputs.map(({ kibPerSecond }) => count(kibPerSecond))];
  return section(except('terminal', 'Load'), [
    throughputs.length > 0 && table('Throughput of the load', columns, [row]),
    paragraph(midWriteSentence(record)),
  ]);
}

const maxErrorRows = 40;

function failedWriteSection({ clients }: RunRecord): Content {
  const stretches = clients
    .flatMap((client) => errorStretchesOf(client).map((stretch) => ({ ...stretch, name: client.name })))
    .sort((a, b) => a.fromMs - b.fromMs);
  const errors = tableOf('Errors', stretches.slice(0, maxErrorRows), [
    ['Client', ({ name }) => name],
    ['Error', ({ error }) => error],
    [numeric('Writes'), ({ operations }) => count(operations)],
    [numeric('First'), ({ fromMs }) => moment(fromMs)],
    [numeric('Last'), ({ toMs }) => moment(toMs)],
    [numeric('Duration'), ({ fromMs, toMs }) => shortSeconds((toMs - fromMs) / 1000)],
  ]);
  const more = stretches.length - maxErrorRows;
  return section('Failed writes', [errors, more > 0 && note(`and ${count(more)} more rows.`)]);
}

/** Errors that follow each other within this time count as one period. */
const maxGapMs = 1000;

/** A period in which a client got errors instead of blocking, from the first error to the last. */
interface ErrorStretch {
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
  for (const { error, endMs } of [...Map.groupBy(failures, (each) => each.error).values()].flat()) {
    const last = stretches.at(-1);
    if (last?.error !== error || endMs - last.toMs > maxGapMs)
      stretches.push({ error, fromMs: endMs, toMs: endMs, operations: 1 });
    else Object.assign(last, { toMs: endMs, operations: last.operations + 1 });
  }
  return stretches;
}

function readBackSection({ clients }: RunRecord): Content {
  const readBacks = clients.flatMap(({ name, readBacks: own }) =>
    own.map((each) => ({ ...each, writer: name })),
  );
  const found = tableOf('Acknowledged writes, read back', readBacks, [
    ['Written by', ({ writer }) => writer],
    ['Read by', ({ reader }) => reader],
    [numeric('Found'), ({ records }) => count(records)],
    [
      numeric('Lost'),
      ({ lost, cutOff }) => (cutOff ? `${count(lost)} missing, replica is not up to date` : lossCount(lost)),
    ],
    [numeric('Damaged'), ({ damaged, cutOff }) => (cutOff ? count(damaged) : lossCount(damaged))],
    ['Affected writes', (readBack) => listMissingWrites(readBack, 10)],
  ]);
  return section('Read back afterwards', readBacks.length === 0 ? note('Nothing was read back.') : found);
}

function fileLockSection({ locks }: RunRecord): Content {
  if (locks === null || locks.outcome === 'none') return [];
  const outcome = locks.outcome === 'lost' ? toned('fail', 'lost') : locks.outcome;
  return section('File lock', paragraph([outcome, `: ${locks.reason}`]));
}
