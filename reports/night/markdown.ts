import type { NightReport } from '../../lab/results/night-report.ts';
import { shortSeconds, signedPercent } from '../shared/figures.ts';
import { plain, tableLine } from '../shared/markdown.ts';
import { counted } from '../../lab/util/counted.ts';
import {
  cellsInRow,
  cellWords,
  detailsOf,
  gapText,
  nightView,
  nightWords,
  stallChange,
  type CellView,
  type NightView,
} from './view.ts';

/** Limits each section, because GitHub accepts at most 1 MiB for a job summary. */
const mostLines = 200;

/** Renders a night as the summary of a CI job, in GitHub's Markdown. */
export function renderNightMarkdown(report: NightReport): string {
  const view = nightView(report);
  const { night, judgement } = report;
  const { word, sign } = nightWords[judgement.verdict];
  const gaps = view.gaps.map((gap) => `- ${plain(gapText(gap))}`);
  const changes = view.changes.map(
    (each) => `- ${plain(each.change)} (${counted(each.cells.length, 'cell')})`,
  );
  const parts = [
    `## ${sign} ${word}: ${plain(judgement.sentence)}`,
    [night.id, night.hostClass, night.provider, night.startedAt, `seed ${night.seed}`].map(plain).join(' · '),
    matrix(view),
    section('Regressions', view.regressed.flatMap(cellLines)),
    section('Improvements and notices', view.noticed.flatMap(cellLines)),
    section('Not measured', gaps),
    section('Changed since the accepted history', changes),
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

function matrix(view: NightView): string {
  const head = ['Stack', ...view.scenarios.map(plain)];
  const rows = view.rows.map((row) => [
    `**${plain(row)}**`,
    ...cellsInRow(view, row).map((cell) => (cell === undefined ? '-' : inMatrix(cell))),
  ]);
  return [head, head.map(() => '---'), ...rows].map(tableLine).join('\n');
}

function inMatrix({ judged, medianSeconds }: CellView): string {
  const { word, sign } = cellWords[judged.verdict];
  const median = medianSeconds === null ? '' : `${shortSeconds(medianSeconds)} `;
  const change =
    judged.shift === null || medianSeconds === null ? '' : `(${signedPercent(judged.shift.share)}) `;
  const text = `${sign} ${word}`;
  return `${median}${change}${judged.verdict === 'regressed' ? `**${text}**` : text}`;
}

function cellLines(cell: CellView): string[] {
  return [
    `- **${plain(`${cell.cell.scenario} on ${cell.row}`)}**: ${plain(stallChange(cell))}`,
    ...detailsOf(cell).map((line) => `  - ${plain(line)}`),
  ];
}

function section(title: string, lines: readonly string[]): string {
  if (lines.length === 0) return '';
  const more = lines.length - mostLines;
  const shown = more > 0 ? [...lines.slice(0, mostLines), `- and ${more} more lines`] : lines;
  return `### ${title}\n\n${shown.join('\n')}`;
}
