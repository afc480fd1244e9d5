import { shortSeconds } from '../../../lab/results/figures.ts';
import { figure, group, list, note, paragraph, section } from '../../document/blocks.ts';
import { except, only } from '../../document/formats.ts';
import type { Column, Content, Text } from '../../document/model.ts';
import { table } from '../../document/table.ts';
import { dash, link, sign, soft, styled, term, toned } from '../../document/text.ts';
import { signedPercent } from '../../shared/figures.ts';
import { sparkline } from '../page/sparkline.ts';
import { verdictWords, type CellView, type NightView } from '../view.ts';

const title = 'Stacks and scenarios';
const howToRead =
  "Each cell shows tonight's median stall, its change from the accepted history, any longer stall of the same runs, " +
  'the verdict, and the medians of the last nights. – means that the stack is not tested with this scenario.';
const notablyLongerSeconds = 1;

/** The table of stacks and scenarios. A terminal that is too narrow for it gets a line for each cell. */
export function matrixSection({ cells, rows, scenarios, cellsInRow }: NightView): Content {
  const columns = scenarios.map((head): Column => ({ head, align: 'right' }));
  const matrix = table(
    title,
    [{ head: except('terminal', 'Stack') }, ...columns],
    rows.map((row) => [term(row), ...cellsInRow(row).map(matrixCell)]),
    { look: 'matrix', namesCells: true },
  );
  const legend = [...new Set(cells.map(signAndWord))].join(', ');
  const content = [only('page', note(howToRead)), matrix, only('terminal', paragraph(soft(legend)))];
  const ifTooWide = list(
    cells.map((cell) => redIfRegressed(cell, [`${cell.cell.key}: `, figuresOf(cell), signAndWord(cell)])),
  );
  return section(except('terminal', title), group(content, { ifTooWide }), { id: 'matrix' });
}

function matrixCell(cell: CellView | undefined): Text {
  if (cell === undefined) return [sign(dash), only('page', styled('unseen-text', 'not in this night'))];
  const badge = verdictWords[cell.judged.verdict];
  const verdict = redIfRegressed(cell, [only('terminal', badge.sign), except('terminal', badge)]);
  const { pass } = cell.verdicts;
  const runs = cell.measured.length;
  return [
    link(`#${cell.id}`, [figuresOf(cell), verdict], cell.judged.verdict),
    only('page', [
      pass < runs && styled('rate', `${pass} of ${runs} pass`),
      cell.knownFailure !== null && styled('rate known', 'known failure'),
      figure(sparkline(cell.trend)),
    ]),
  ];
}

/** Returns the median of the first stall and its change, and any longer one: `7.2 s +26 % (worst 108 s) `. */
function figuresOf({ judged: { shift }, medianSeconds, otherSeconds }: CellView): Text {
  if (medianSeconds === null) return only('page', styled('median', '–'));
  return [
    styled('median', shortSeconds(medianSeconds)),
    ' ',
    shift !== null && `${signedPercent(shift.share)} `,
    otherSeconds >= medianSeconds + notablyLongerSeconds && `(worst ${shortSeconds(otherSeconds)}) `,
  ];
}

function signAndWord({ judged }: CellView): string {
  const badge = verdictWords[judged.verdict];
  return `${badge.sign} ${badge.word}`;
}

const redIfRegressed = ({ judged }: CellView, text: Text): Text =>
  judged.verdict === 'regressed' ? toned('fail', text) : text;
