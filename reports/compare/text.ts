import type { CellComparison, CellCounts, NightComparison } from './nights.ts';
import type { Difference, RunComparison, RunSide, SecondsPair, WindowComparison } from './runs.ts';
import { printable } from '../../lab/util/text/printable.ts';
import { signedPercent, signedSeconds } from '../shared/figures.ts';
import { counted } from '../../lab/util/text/counted.ts';
import type { PhaseChange } from '../night/phases.ts';
import { phaseLabel } from '../../lab/results/phases.ts';
import {
  aligned,
  hanging,
  paragraphs,
  screenOf,
  titled,
  verdictStyle,
  type Layout,
  type Paint,
} from '../shared/terminal-text.ts';
import { realCluster } from '../../lab/results/host-class.ts';
import { shortSeconds } from '../../lab/results/figures.ts';

/** Renders two runs or two nights side by side for a terminal. */
export function renderComparison(comparison: RunComparison | NightComparison, options: Layout): string {
  const { width, paint } = screenOf(options);
  return paragraphs(
    comparison.kind === 'runs' ? runBlocks(comparison, width, paint) : nightBlocks(comparison, width, paint),
  );
}

function runBlocks(comparison: RunComparison, width: number, paint: Paint): string[][] {
  const { a, b, windows, errors, settings, versions, reasons } = comparison;
  const errorRows = errors.map((each) => [each.error, String(each.a), String(each.b)]);
  return [
    [...runHead('A', a, width, paint), ...runHead('B', b, width, paint)],
    warningLines(comparison.warnings, width, paint),
    isExpectedToDiffer(comparison) ? [] : firstDifferenceLines(comparison.parting, width),
    ...windows.map((window) => windowLines(window, paint)),
    dataAndLockLines(comparison),
    errors.length === 0 ? [] : aligned([['errors', 'A', 'B'], ...errorRows]),
    reasons === undefined
      ? titled('Different settings', differenceLines(settings, width), paint)
      : titled(
          'Why they differ',
          reasons.flatMap((reason) => hanging('  ', reason, width)),
          paint,
        ),
    titled('Different versions', differenceLines(versions, width), paint),
  ];
}

/** Clusters with other settings differ from their first moment, so their first different event says nothing. */
function isExpectedToDiffer({ settings, parting }: RunComparison): boolean {
  return settings.length > 0 && parting !== 'identical';
}

function runHead(side: string, run: RunSide, width: number, paint: Paint): string[] {
  const verdict = run.verdict.toUpperCase().padEnd(7);
  const lead = `${side}  ${verdict}  `;
  const edition = run.hostClass === realCluster ? '' : ` (${run.edition})`;
  const text = `${run.scenario} on ${run.stack}${edition}, ${run.run}, ${run.hostClass}`;
  const [first = '', ...rest] = hanging(lead, text, width);
  return [`${side}  ${paint(verdictStyle[run.verdict], verdict)}  ${first.slice(lead.length)}`, ...rest];
}

/** Says whether two runs in virtual time are identical, or where their events first differ. */
export function firstDifferenceLines(
  difference: RunComparison['parting'],
  width: number,
  { a, b } = { a: 'A', b: 'B' },
): string[] {
  if (difference === null) return [];
  if (difference === 'identical')
    return ['The runs are identical: every event and write happened at the same microsecond.'];
  if (difference.a === null && difference.b === null)
    return ['The events are the same, but the runs differ in writes, stalls, locks, data or duration.'];
  const side = (name: string, text: string | null): string[] =>
    text === null ? [] : hanging(`  ${name}  `, printable(text), width);
  return [
    `The events are the same for ${(difference.atMs / 1000).toFixed(3)} s, then they differ:`,
    ...side(a, difference.a),
    ...side(b, difference.b),
  ];
}

function windowLines({ name, stall, clients, phases, predicted }: WindowComparison, paint: Paint): string[] {
  const band = (range: WindowComparison['predicted']['a']): string =>
    range === null ? '-' : `${range.fromSeconds.toFixed(1)}-${range.toSeconds.toFixed(1)} s`;
  const [head = '', first = '', ...rest] = alignedWithNotes([
    [name, 'A', 'B', 'change', ''],
    ['stall', ...pairCells(stall), ''],
    ...clients.map((pair) => [`  ${pair.client}`, ...pairCells(pair), '']),
    ...phaseRows(phases),
    ...(predicted.a === null && predicted.b === null
      ? []
      : [['predicted', band(predicted.a), band(predicted.b), '', '']]),
  ]);
  return [paint('dim', head), paint('bold', first), ...rest];
}

function phaseRows(phases: readonly PhaseChange[]): string[][] {
  return phases.map(({ name, beforeSeconds, nowSeconds, differenceSeconds, governedBy }) => [
    `  ${phaseLabel(name)}`,
    ...pairCells({ a: beforeSeconds, b: nowSeconds, difference: name === 'open' ? null : differenceSeconds }),
    governedBy ?? '',
  ]);
}

function pairCells({ a, b, difference, open }: SecondsPair): string[] {
  const seconds = (value: number | null, isOpen = false): string =>
    value === null ? '-' : `${isOpen ? '≥ ' : ''}${shortSeconds(value)}`;
  return [seconds(a, open?.a), seconds(b, open?.b), difference === null ? '-' : signedSeconds(difference)];
}

/** Aligns columns like `aligned`, except that the last column is left-aligned text. */
function alignedWithNotes(rows: readonly (readonly string[])[]): string[] {
  const figures = aligned(rows.map((row) => [...row.slice(0, -1), '|']));
  return figures.map((line, i) => `${line.slice(0, -1)}${printable(rows[i]?.at(-1) ?? '')}`.trimEnd());
}

function dataAndLockLines({ a, b }: RunComparison): string[] {
  const count = (value: number | null): string => (value === null ? 'not checked' : String(value));
  return aligned([
    ['data and locks', 'A', 'B'],
    ['writes lost', count(a.lost), count(b.lost)],
    ['writes damaged', count(a.damaged), count(b.damaged)],
    ['NFS lock', a.lock ?? 'not checked', b.lock ?? 'not checked'],
  ]);
}

function warningLines(warnings: readonly string[], width: number, paint: Paint): string[] {
  return warnings.flatMap((warning) =>
    hanging('warning: ', warning, width).map((line) => paint(verdictStyle.unknown, line)),
  );
}

function differenceLines(differences: readonly Difference[], width: number, lead = '  '): string[] {
  return differences.flatMap(({ name, a, b }) =>
    hanging(lead, `${name}: ${String(a ?? 'none')} -> ${String(b ?? 'none')}`, width),
  );
}

function nightBlocks(comparison: NightComparison, width: number, paint: Paint): string[][] {
  const { a, b, cells } = comparison;
  const side = (name: string, { night, hostClass, provider }: NightComparison['a']): string[] =>
    hanging(`${name}  `, `${night}, ${provider}, ${hostClass}`, width);
  const lossText = (counts: CellCounts | null): string =>
    counts === null ? '-' : String(counts.lost + counts.damaged || (counts.isLossKnown ? 0 : '?'));
  const [head = '', ...rows] = aligned([
    ['cell', 'A', 'B', 'change', '', 'A passed', 'B passed', 'A lost', 'B lost'],
    ...cells.flatMap((cell) => [
      [
        cell.cell,
        ...pairCells(cell.stall),
        cell.share === null ? '' : signedPercent(cell.share),
        ...[cell.a, cell.b].map(passCountText),
        ...[cell.a, cell.b].map(lossText),
      ],
      ...cell.windows.map(({ name, stall }) => [`  ${name}`, ...pairCells(stall)]),
    ]),
  ]);
  return [
    [...side('A', a), ...side('B', b)],
    warningLines(comparison.warnings, width, paint),
    [paint('dim', head), ...rows],
    ...cells.map((cell) => cellLines(cell, width, paint)),
  ];
}

function passCountText(side: CellCounts | null): string {
  if (side === null) return 'not planned';
  if (side.runs === 0) return side.infrastructure > 0 ? 'failed to run' : 'not run';
  return `${side.pass} of ${side.runs}`;
}

/** The differences within a cell that both nights have measured. */
function cellLines(cell: CellComparison, width: number, paint: Paint): string[] {
  if (cell.a === null || cell.b === null || cell.a.runs === 0 || cell.b.runs === 0) return [];
  const errors = cell.errors.map((each) => `${each.error} ${each.a} -> ${each.b}`);
  const [head = '', ...phases] = alignedWithNotes([
    [cell.cell, 'A', 'B', 'change', ''],
    ...phaseRows(cell.phases),
  ]);
  const largest =
    cell.mostChanged === null
      ? ''
      : `; largest change${cell.windows.length > 0 ? ' in the first window' : ''}: ${phaseLabel(cell.mostChanged)}`;
  return [
    paint('bold', head),
    ...phases,
    ...hanging('  ', `medians of ${cell.a.runs} and ${counted(cell.b.runs, 'run')}${largest}`, width),
    ...(errors.length === 0 ? [] : hanging('  errors: ', errors.join(', '), width)),
    ...differenceLines(cell.settings, width, '  setting '),
    ...(cell.versions === null
      ? ['  versions differ, but the records with the details are missing']
      : differenceLines(cell.versions, width, '  version ')),
  ];
}
