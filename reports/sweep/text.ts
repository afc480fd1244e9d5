import { printable } from '../../lab/util/text/printable.ts';
import { sum, shortSeconds } from '../../lab/results/figures.ts';
import { isUnexpected } from '../run/explain/prediction.ts';
import { differingPhases, differingPhasesTitle } from './differing-phases.ts';
import { sweepTitle, type Sweep, type SweptWindow } from './sweep.ts';
import { aligned, paragraphs, screenOf, wrap, type Layout, type Paint } from '../shared/terminal-text.ts';
import { seriesTitle } from '../repeats/text.ts';
import { namedValues } from '../../lab/util/text/counted.ts';

/** Renders a sweep for a terminal: a table for each window, with a row for each combination of settings. */
export function renderSweep(sweep: Sweep, options: Layout): string {
  const { width, paint } = screenOf(options);
  const head = paint('bold', seriesTitle(sweep, sum(sweep.cells.map(({ runs }) => runs.length))));
  const broken = sweep.cells.flatMap((cell) =>
    [...new Set(cell.broken)].flatMap((why) =>
      wrap(`${namedValues(cell.at, ' ')}: infrastructure failure: ${why}`, width),
    ),
  );
  const tables = sweep.windows.flatMap((name) => [
    windowTable(name, sweep, paint),
    phaseTable(name, sweep, paint),
  ]);
  return paragraphs([[head, printable(sweepTitle(sweep))], ...tables, broken]);
}

function windowTable(name: string, { axes, cells }: Sweep, paint: Paint): string[] {
  const figures = ['median', 'worst', 'spread', 'timers alone', 'predicted', 'predicted range'];
  const head = [...axes.map((axis) => axis.name), 'pass', 'fail', 'unknown', ...figures, ''];
  const rows = cells.map((cell) => {
    const window = cell.windows.find((each) => each.name === name);
    const { pass, fail, unknown } = cell.verdicts;
    const measured = window?.measured ?? [];
    const unexpected = measured.filter((each) => isUnexpected(each.standing)).length;
    return [
      ...axes.map((axis) => String(cell.at[axis.name] ?? '')),
      ...[pass, fail, unknown].map(String),
      ...figureCells(window, { none: '-', to: '-' }),
      unexpected === 0 ? '' : `${unexpected} of ${measured.length} outside prediction`,
    ];
  });
  const [headLine = '', ...lines] = aligned([head, ...rows]);
  return [paint('bold', printable(name)), paint('dim', headLine), ...lines];
}

function phaseTable(windowName: string, sweep: Sweep, paint: Paint): string[] {
  const phases = differingPhases(sweep, windowName, '-');
  if (phases === undefined) return [];
  const [headLine = '', ...lines] = aligned([phases.head, ...phases.rows]);
  return [differingPhasesTitle, paint('dim', headLine), ...lines];
}

/**
 * Returns the cells for median, worst, spread, minimum, prediction and range. `none` marks a missing figure;
 * `to` joins a range.
 */
export function figureCells(
  window: SweptWindow | undefined,
  { none, to }: { none: string; to: string },
): string[] {
  const { distribution: found, predicted, measured = [] } = window ?? {};
  const text = (seconds: number | null = null): string => (seconds === null ? none : shortSeconds(seconds));
  const isOpen = measured.some((each) => each.open);
  const band = predicted?.band;
  return [
    `${isOpen ? '≥ ' : ''}${text(found?.median)}`,
    `${isOpen ? '> ' : ''}${text(found?.worst)}`,
    text(isOpen || found?.count === 1 ? null : found?.spread),
    text(predicted?.floorSeconds),
    text(predicted?.expectedSeconds),
    band ? `${band.fromSeconds.toFixed(0)}${to}${band.toSeconds.toFixed(0)} s` : none,
  ];
}
