import type { NightReport } from '../../lab/results/night-report.ts';
import { printable } from '../../lab/util/printable.ts';
import { shortSeconds } from '../shared/figures.ts';
import {
  aligned,
  hanging,
  painter,
  paragraphs,
  wrap,
  type Layout,
  type Paint,
  type Style,
} from '../shared/terminal-text.ts';
import { cellsInRow, nightView, type CellView, type NightView } from './view.ts';
import { cellWords, detailsOf, gapText, nightWords, signedPercent, stallChange } from './words.ts';

const bad: Style = ['bold', 'red'];
const styles: Readonly<Record<string, Style>> = {
  regressed: bad,
  improved: 'green',
  unchanged: 'green',
  'first-night': 'cyan',
  'not-run': 'yellow',
  unknown: 'yellow',
  incomplete: 'yellow',
};

/** Renders a night for a terminal: verdict, matrix, regressions, notices and gaps. */
export function renderNightText(report: NightReport, options: Layout): string {
  const paint = painter(options.colour);
  const width = Math.max(40, options.width);
  const view = nightView(report);
  const { verdict, sentence } = report.judgement;
  const blocks = [
    [
      `${paint(styles[verdict] ?? 'bold', nightWords[verdict].word.toUpperCase())}  ${paint('bold', printable(report.night.id))}`,
      ...wrap(sentence, width),
    ],
    matrixLines(view, width, paint),
    cellList('Regressions', view.regressed, width, paint),
    cellList('Improvements and notices', view.noticed, width, paint),
    gapList(view, width, paint),
  ];
  return paragraphs(blocks);
}

/** A table if the terminal is wide enough, else a line for each cell. */
function matrixLines(view: NightView, width: number, paint: Paint): string[] {
  if (view.cells.length === 0) return [];
  const inMatrix = (cell: CellView | undefined): string =>
    cell === undefined ? '-' : `${figuresOf(cell)}${cellWords[cell.judged.verdict].sign}`;
  const rows = view.rows.map((row) => [row, ...cellsInRow(view, row).map(inMatrix)]);
  const [head = '', ...lines] = aligned([['', ...view.scenarios], ...rows]);
  if (Math.max(head.length, ...lines.map((line) => line.length)) <= width) {
    const { sign } = cellWords.regressed;
    const verdicts = [...new Set(view.cells.map(({ judged }) => judged.verdict))];
    const legend = verdicts.map((verdict) => `${cellWords[verdict].sign} ${cellWords[verdict].word}`);
    return [
      paint('dim', head),
      ...lines.map((line) => line.replaceAll(sign, paint(bad, sign))),
      ...wrap(legend.join(', '), width).map((line) => paint('dim', line)),
    ];
  }
  return view.cells.flatMap((cell) => {
    const { sign, word } = cellWords[cell.judged.verdict];
    const found = hanging('  ', `${cell.cell.key}: ${figuresOf(cell)}${sign} ${word}`, width);
    return cell.judged.verdict === 'regressed' ? found.map((line) => paint(bad, line)) : found;
  });
}

/** `77.2 s +26 % `; empty if nothing was measured. */
function figuresOf({ judged, medianSeconds }: CellView): string {
  if (medianSeconds === null) return '';
  const change = judged.shift === null ? '' : `${signedPercent(judged.shift.share)} `;
  return `${shortSeconds(medianSeconds)} ${change}`;
}

function cellList(title: string, cells: readonly CellView[], width: number, paint: Paint): string[] {
  if (cells.length === 0) return [];
  return [
    paint('bold', title),
    ...cells.flatMap((cell) => {
      const head = `${cell.cell.scenario} on ${cell.row}: ${stallChange(cell)}`;
      const [first = '', ...rest] = hanging('  ', head, width);
      return [
        paint(styles[cell.judged.verdict] ?? 'bold', first),
        ...rest,
        ...detailsOf(cell).flatMap((line) => hanging('    ', line, width)),
      ];
    }),
  ];
}

function gapList({ gaps }: NightView, width: number, paint: Paint): string[] {
  if (gaps.length === 0) return [];
  return [paint('bold', 'Not measured'), ...gaps.flatMap((gap) => hanging('  ', gapText(gap), width))];
}
