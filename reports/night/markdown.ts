import type { NightReport } from '../../lab/results/nights/night-report.ts';
import { signedPercent } from '../shared/figures.ts';
import { escapeMarkdown, tableLine } from '../shared/markdown.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { verdictWords, detailsOf, nightView, stallChange, type CellView, type NightView } from './view.ts';
import { shortSeconds } from '../../lab/results/figures.ts';

/** Limits each section, because GitHub accepts at most 1 MiB for a job summary. */
const maxSectionLines = 200;

/** Renders a night as the summary of a CI job, in GitHub's Markdown. */
export function renderNightMarkdown(report: NightReport): string {
  const view = nightView(report);
  const { night, judgement } = report;
  const { word, sign } = verdictWords[judgement.verdict];
  const gaps = view.gaps.map((gap) => `- ${escapeMarkdown(gap.text)}`);
  const changes = view.changes.map(
    (each) => `- ${escapeMarkdown(each.change)} (${counted(each.cells.length, 'cell')})`,
  );
  const knownFailures = view.knownFailures.map(
    ({ key, text }) => `- **${escapeMarkdown(key)}**: ${escapeMarkdown(text)}`,
  );
  const parts = [
    `## ${sign} ${word}: ${escapeMarkdown(judgement.sentence)}`,
    [night.id, night.hostClass, night.provider, night.startedAt, `seed ${night.seed}`]
      .map(escapeMarkdown)
      .join(' · '),
    section('Known failures', knownFailures),
    // Without a heading, the matrix would seem to belong to the known failures.
    knownFailures.length === 0 ? '' : '### Stacks and scenarios',
    matrix(view),
    section('Regressions', view.regressed.flatMap(cellLines)),
    section('Improvements and notices', view.noticed.flatMap(cellLines)),
    section('Not measured', gaps),
    section('Changed since the accepted history', changes),
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

function matrix(view: NightView): string {
  const head = ['Stack', ...view.scenarios.map(escapeMarkdown)];
  const rows = view.rows.map((row) => [
    `**${escapeMarkdown(row)}**`,
    ...view.cellsInRow(row).map((cell) => (cell === undefined ? '-' : matrixCell(cell))),
  ]);
  return [head, head.map(() => '---'), ...rows].map(tableLine).join('\n');
}

function matrixCell({ judged, medianSeconds }: CellView): string {
  const { word, sign } = verdictWords[judged.verdict];
  const text = judged.verdict === 'regressed' ? `**${sign} ${word}**` : `${sign} ${word}`;
  if (medianSeconds === null) return text;
  const change = judged.shift === null ? '' : `(${signedPercent(judged.shift.share)}) `;
  return `${shortSeconds(medianSeconds)} ${change}${text}`;
}

function cellLines(cell: CellView): string[] {
  return [
    `- **${escapeMarkdown(`${cell.cell.scenario} on ${cell.row}`)}**: ${escapeMarkdown(stallChange(cell))}`,
    ...detailsOf(cell).map((line) => `  - ${escapeMarkdown(line)}`),
  ];
}

function section(title: string, lines: readonly string[]): string {
  if (lines.length === 0) return '';
  const more = lines.length - maxSectionLines;
  const shown = more > 0 ? [...lines.slice(0, maxSectionLines), `- and ${more} more lines`] : lines;
  return `### ${title}\n\n${shown.join('\n')}`;
}
