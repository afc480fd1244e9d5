import type { NightReport } from '../../lab/results/nights/night-report.ts';
import { printable } from '../../lab/util/text/printable.ts';
import { signedPercent } from '../shared/figures.ts';
import {
  aligned,
  hanging,
  paragraphs,
  screenOf,
  titled,
  wrap,
  type Layout,
  type Paint,
  type Style,
} from '../shared/terminal-text.ts';
import { verdictWords, detailsOf, nightView, stallChange, type CellView, type NightView } from './view.ts';
import { shortSeconds } from '../../lab/results/figures.ts';

const bad: Style = ['bold', 'red'];
const styles: Readonly<Record<keyof typeof verdictWords, Style>> = {
  regressed: bad,
  improved: 'green',
  unchanged: 'green',
  'first-night': 'cyan',
  'not-run': 'yellow',
  unknown: 'yellow',
  incomplete: 'yellow',
};

/** Renders a night for a terminal: verdict, known failures, matrix, regressions, notices and gaps. */
export function renderNightText(report: NightReport, options: Layout): string {
  const { width, paint } = screenOf(options);
  const view = nightView(report);
  const { verdict, sentence } = report.judgement;
  const gaps = view.gaps.flatMap((gap) => hanging('  ', gap.text, width));
  const knownFailures = view.knownFailures.flatMap(({ key, text }) =>
    hanging('  ', `${key}: ${text}`, width),
  );
  return paragraphs([
    [
      `${paint(styles[verdict], verdictWords[verdict].word.toUpperCase())}  ${paint('bold', printable(report.night.id))}`,
      ...wrap(sentence, width),
    ],
    titled('Known failures', knownFailures, paint),
    matrixLines(view, width, paint),
    titled('Regressions', cellLines(view.regressed, width, paint), paint),
    titled('Improvements and notices', cellLines(view.noticed, width, paint), paint),
    titled('Not measured', gaps, paint),
  ]);
}

/** A table if the terminal is wide enough, else a line for each cell. */
function matrixLines(view: NightView, width: number, paint: Paint): string[] {
  if (view.cells.length === 0) return [];
  const inMatrix = (cell: CellView | undefined): string =>
    cell === undefined ? '-' : `${figuresOf(cell)}${verdictWords[cell.judged.verdict].sign}`;
  const rows = view.rows.map((row) => [row, ...view.cellsInRow(row).map(inMatrix)]);
  const [head = '', ...lines] = aligned([['', ...view.scenarios], ...rows]);
  if (Math.max(head.length, ...lines.map((line) => line.length)) <= width) {
    const { sign } = verdictWords.regressed;
    const verdicts = [...new Set(view.cells.map(({ judged }) => judged.verdict))];
    const legend = verdicts.map((verdict) => `${verdictWords[verdict].sign} ${verdictWords[verdict].word}`);
    return [
      paint('dim', head),
      ...lines.map((line) => line.replaceAll(sign, paint(bad, sign))),
      ...wrap(legend.join(', '), width).map((line) => paint('dim', line)),
    ];
  }
  return view.cells.flatMap((cell) => {
    const { sign, word } = verdictWords[cell.judged.verdict];
    const found = hanging('  ', `${cell.cell.key}: ${figuresOf(cell)}${sign} ${word}`, width);
    return cell.judged.verdict === 'regressed' ? found.map((line) => paint(bad, line)) : found;
  });
}

/** Returns the median stall and its change, e.g. `77.2 s +26 % `; empty if nothing was measured. */
function figuresOf({ judged, medianSeconds }: CellView): string {
  if (medianSeconds === null) return '';
  const change = judged.shift === null ? '' : `${signedPercent(judged.shift.share)} `;
  return `${shortSeconds(medianSeconds)} ${change}`;
}

function cellLines(cells: readonly CellView[], width: number, paint: Paint): string[] {
  return cells.flatMap((cell) => {
    const head = `${cell.cell.scenario} on ${cell.row}: ${stallChange(cell)}`;
    const [first = '', ...rest] = hanging('  ', head, width);
    const details = detailsOf(cell).flatMap((line) => hanging('    ', line, width));
    return [paint(styles[cell.judged.verdict], first), ...rest, ...details];
  });
}
