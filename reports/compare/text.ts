import { shortSeconds } from '../../lab/results/figures.ts';
import { realCluster } from '../../lab/results/host-class.ts';
import { phaseLabel } from '../../lab/results/phases.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { facts, group, indented, line, list, paragraph, section } from '../document/blocks.ts';
import type { Content, Row, Text } from '../document/model.ts';
import { numeric, table } from '../document/table.ts';
import { terminalText } from '../document/terminal.ts';
import type { Layout } from '../document/terminal/text.ts';
import { dash, strong, toned, verdictBadge } from '../document/text.ts';
import type { PhaseChange } from '../night/phases.ts';
import { signedPercent, signedSeconds } from '../shared/figures.ts';
import type { CellComparison, CellCounts, NightComparison } from './nights.ts';
import type { Difference, RunComparison, RunSide, SecondsPair, WindowComparison } from './runs.ts';

/** Renders two runs or two nights side by side for a terminal. */
export function renderComparison(comparison: RunComparison | NightComparison, layout: Layout): string {
  return terminalText(
    comparison.kind === 'runs' ? runsDocument(comparison) : nightsDocument(comparison),
    layout,
  );
}

const sides = [numeric('A'), numeric('B')];

function runsDocument(comparison: RunComparison): Content {
  const { a, b, warnings, windows, errors, settings, versions, reasons, parting } = comparison;
  const errorRows = errors.map((each) => [each.error, String(each.a), String(each.b)]);
  // Clusters with other settings differ from their first moment, so their first different event says nothing.
  const isExpectedToDiffer = settings.length > 0 && parting !== 'identical';
  return [
    table('Runs', [{}, { minWidth: 'unknown'.length }, { wraps: true }], [runRow('A', a), runRow('B', b)]),
    warningGroup(warnings),
    !isExpectedToDiffer && firstDifference(parting),
    windows.map(windowTable),
    dataAndLockTable(comparison),
    table('Errors', ['errors', ...sides], errorRows),
    reasons === undefined
      ? section('Different settings', list(settings.map(differenceText)))
      : section('Why they differ', list(reasons)),
    section('Different versions', list(versions.map(differenceText))),
  ];
}

function runRow(side: string, run: RunSide): Text[] {
  const edition = run.hostClass === realCluster ? '' : ` (${run.edition})`;
  return [
    side,
    verdictBadge(run.verdict),
    `${run.scenario} on ${run.stack}${edition}, ${run.run}, ${run.hostClass}`,
  ];
}

/** Says whether two runs in virtual time are identical, or where their events first differ. */
export function firstDifference(
  difference: RunComparison['parting'],
  { a, b } = { a: 'A', b: 'B' },
): Content {
  if (difference === null) return [];
  if (difference === 'identical')
    return line('The runs are identical: every event and write happened at the same microsecond.');
  if (difference.a === null && difference.b === null)
    return line('The events are the same, but the runs differ in writes, stalls, locks, data or duration.');
  const events = facts([
    [a, difference.a],
    [b, difference.b],
  ]);
  const seconds = (difference.atMs / 1000).toFixed(3);
  return group([line(`The events are the same for ${seconds} s, then they differ:`), indented(events)]);
}

function windowTable({ name, stall, clients, phases }: WindowComparison): Content {
  const rows = [
    ['stall', ...pairCells(stall)].map((cell) => strong(cell)),
    ...clients.map((pair) => detailRow(pair.client, pair)),
    ...phases.map(phaseRow),
  ];
  return table(name, [name, ...sides, numeric('change'), {}], rows);
}

function detailRow(name: string, pair: SecondsPair, note?: Text): Row {
  return { isIndented: true, cells: [name, ...pairCells(pair), note] };
}

function phaseRow({ name, beforeSeconds, nowSeconds, differenceSeconds, governedBy }: PhaseChange): Row {
  const difference = name === 'open' ? null : differenceSeconds;
  return detailRow(phaseLabel(name), { a: beforeSeconds, b: nowSeconds, difference }, governedBy);
}

function pairCells({ a, b, difference, open }: SecondsPair): Text[] {
  const seconds = (value: number | null, isOpen = false): Text =>
    value === null ? dash : `${isOpen ? '≥ ' : ''}${shortSeconds(value)}`;
  return [seconds(a, open?.a), seconds(b, open?.b), difference === null ? dash : signedSeconds(difference)];
}

function dataAndLockTable({ a, b }: RunComparison): Content {
  const row = (name: string, field: 'lost' | 'damaged' | 'lock'): Text[] => [
    name,
    ...[a, b].map((side) => String(side[field] ?? 'not checked')),
  ];
  const rows = [row('writes lost', 'lost'), row('writes damaged', 'damaged'), row('NFS lock', 'lock')];
  return table('Data and locks', ['data and locks', ...sides], rows);
}

function warningGroup(warnings: readonly string[]): Content {
  const lead = toned('unknown', 'warning: ');
  return group(warnings.map((warning) => paragraph(toned('unknown', warning), { lead })));
}

function differenceText({ name, a, b }: Difference): string {
  return `${name}: ${String(a ?? 'none')} -> ${String(b ?? 'none')}`;
}

function nightsDocument({ a, b, warnings, cells }: NightComparison): Content {
  const about = ({ night, hostClass, provider }: NightComparison['a']): string =>
    `${night}, ${provider}, ${hostClass}`;
  const heads = ['A', 'B', 'change', '', 'A passed', 'B passed', 'A lost', 'B lost'];
  const rows = cells.flatMap((cell) => [
    [
      cell.cell,
      ...pairCells(cell.stall),
      cell.share !== null && signedPercent(cell.share),
      ...[cell.a, cell.b].map(passCountText),
      ...[cell.a, cell.b].map(lossText),
    ],
    ...cell.windows.map(({ name, stall }) => detailRow(name, stall)),
  ]);
  return [
    facts([
      ['A', about(a)],
      ['B', about(b)],
    ]),
    warningGroup(warnings),
    table('Cells', ['cell', ...heads.map(numeric)], rows),
    cells.map(cellGroup),
  ];
}

function passCountText(side: CellCounts | null): string {
  if (side === null) return 'not planned';
  if (side.runs === 0) return side.infrastructure > 0 ? 'failed to run' : 'not run';
  return `${side.pass} of ${side.runs}`;
}

function lossText(side: CellCounts | null): Text {
  return side === null ? dash : String(side.lost + side.damaged || (side.isLossKnown ? 0 : '?'));
}

/** The differences within a cell that both nights have measured. */
function cellGroup(cell: CellComparison): Content {
  const { a, b, phases, mostChanged, settings, versions } = cell;
  if (a === null || b === null || a.runs === 0 || b.runs === 0) return [];
  const errors = cell.errors.map((each) => `${each.error} ${each.a} -> ${each.b}`);
  const where = cell.windows.length > 0 ? ' in the first window' : '';
  const largest = mostChanged !== null && `; largest change${where}: ${phaseLabel(mostChanged)}`;
  const columns = [{ head: strong(cell.cell) }, ...sides, numeric('change'), {}];
  return group([
    phases.length === 0 ? line(strong(cell.cell)) : table(cell.cell, columns, phases.map(phaseRow)),
    indented([
      paragraph([`medians of ${a.runs} and ${counted(b.runs, 'run')}`, largest]),
      paragraph(errors.join(', '), { lead: 'errors: ' }),
      settings.map((each) => paragraph(differenceText(each), { lead: 'setting ' })),
      versions?.map((each) => paragraph(differenceText(each), { lead: 'version ' })) ??
        line('versions differ, but the records with the details are missing'),
    ]),
  ]);
}
