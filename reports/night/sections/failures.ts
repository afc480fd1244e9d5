import { isVirtual } from '../../../lab/results/host-class.ts';
import { failedCells } from '../../../lab/results/nights/night.ts';
import { counted } from '../../../lab/util/text/counted.ts';
import { list, section } from '../../document/blocks.ts';
import { only } from '../../document/formats.ts';
import type { Content, Text } from '../../document/model.ts';
import { link, term } from '../../document/text.ts';
import { commandList, type Command } from '../../shared/commands.ts';
import { detailsOf, whyNotMeasured, type CellView, type Detail, type NightView } from '../view.ts';
import { detailText } from './findings.ts';

/** The rest is folded, so that the commands stay near the top. */
const unfoldedCells = 4;

/** What a page leads with: the cells that regressed or could not be judged, and what to do about them. */
export function failureSection(view: NightView): Content {
  const unjudged = view.cells.filter(({ judged }) => judged.verdict === 'unknown');
  const regressed = view.regressed.toSorted((a, b) => Number(hasFailedRun(b)) - Number(hasFailedRun(a)));
  const items = [...regressed, ...unjudged].map(failureText);
  if (items.length === 0) return [];
  const rest = items.slice(unfoldedCells);
  const content = [
    list(items.slice(0, unfoldedCells), { look: 'failures' }),
    section(counted(rest.length, 'more cell'), list(rest, { look: 'failures' }), { fold: 'closed' }),
    commandList(commandsFor(view, regressed[0])),
  ];
  return only('page', section('What failed', content, { id: 'failed' }));
}

const hasFailedRun = ({ verdicts }: CellView): boolean => verdicts.fail > 0;

function failureText(cell: CellView): Text {
  const reasons = reasonsOf(cell).map((detail) => detailText(detail, cell));
  return [link(`#${cell.id}`, term(`${cell.cell.scenario} on ${cell.row}`)), list(reasons, { look: 'told' })];
}

function reasonsOf(cell: CellView): Detail[] {
  if (cell.judged.verdict === 'regressed')
    return detailsOf(cell).filter(({ weight }) => weight === 'regression');
  return cell.runs
    .filter(({ verdict }) => verdict === 'unknown')
    .slice(0, 1)
    .map(({ attempt, summary }) => ({
      label: 'not judged',
      message: whyNotMeasured(summary),
      runs: [attempt.run],
    }));
}

/** @param first the regressed cell that is listed first */
function commandsFor({ report: { night, runs } }: NightView, first: CellView | undefined): Command[] {
  const commands: Command[] = [];
  if (failedCells(night, runs).length > 0)
    commands.push(['Repeat what failed in the newest night', 'lab nightly --failed']);
  if (first === undefined) return commands;
  const run = first.measured.find(({ verdict }) => verdict === 'fail') ?? first.measured[0];
  if (run !== undefined && isVirtual(night.hostClass))
    commands.push([`Replay ${first.cell.key}`, `lab replay ${run.attempt.run}`]);
  commands.push(['Accept this night and its failures', `lab baseline accept ${night.id}`]);
  return commands;
}
