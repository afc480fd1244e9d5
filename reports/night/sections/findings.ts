import { shortSeconds } from '../../../lab/results/figures.ts';
import type { NightFinding } from '../../../lab/results/nights/judgement.ts';
import { counted } from '../../../lab/util/text/counted.ts';
import { cards, figure, list, note, paragraph, section } from '../../document/blocks.ts';
import { except, only } from '../../document/formats.ts';
import type { Card, Content, Text } from '../../document/model.ts';
import { code, joined, link, soft, styled, tag, term } from '../../document/text.ts';
import { phaseComparison } from '../page/phase-comparison.ts';
import { stripPlot } from '../page/strip-plot.ts';
import { detailsOf, stallBefore, verdictWords, type CellView, type Detail, type NightView } from '../view.ts';
import { runLink, runList } from './cells.ts';

/** A page folds the rest of the list, so that the matrix and the regressions stay near the top. */
const unfoldedCells = 8;

export function knownFailureSection({ knownFailures }: NightView): Content {
  if (knownFailures.length === 0) return [];
  const items = knownFailures.map(({ id, key, text }) => [link(`#${id}`, term(key)), `: ${text}`]);
  const rest = items.slice(unfoldedCells);
  const onPage = [
    note('These failures occurred tonight. They were known before, so they are not regressions.'),
    list(items.slice(0, unfoldedCells), { look: 'spaced' }),
    section(counted(rest.length, 'more cell'), list(rest, { look: 'spaced' }), { fold: 'closed' }),
  ];
  return section('Known failures', [only('page', onPage), except('page', list(items))], { id: 'known' });
}

export function regressionSection({ regressed }: NightView): Content {
  const none = regressed.length === 0 && only('page', paragraph('No regressions.'));
  return section('Regressions', [none, cards(regressed.map(cardOf))], { id: 'regressions' });
}

export function noticeSection({ noticed }: NightView): Content {
  return section('Improvements and notices', cards(noticed.map(cardOf)), { id: 'notices' });
}

/** Without one of these, the stall is beside the point, and a page folds it away. */
const stallFindings: readonly NightFinding['kind'][] = ['slower', 'faster', 'moved', 'outside-prediction'];

function cardOf(cell: CellView): Card {
  const { verdict, before, now } = cell.judged;
  const isAboutStall = cell.findings.some(({ kind }) => stallFindings.includes(kind));
  const charts = [figure(stripPlot(before, now)), phaseComparison(cell)];
  const runs = section('Runs', runList(cell));
  const foldedStall = section('The stall', [paragraph(stallText(cell)), charts], { fold: 'closed' });
  const badge = verdictWords[verdict];
  const details = detailsOf(cell).map((detail) => detailText(detail, cell));
  return {
    id: cell.id,
    look: `finding ${verdict}`,
    tone: badge.tone,
    title: [`${cell.cell.scenario} on ${cell.row}`, only('page', [' ', badge])],
    summary: isAboutStall ? stallText(cell) : except('page', stallText(cell)),
    content: [
      list(details, { look: 'told' }),
      only('page', isAboutStall ? [charts, runs] : [runs, foldedStall]),
    ],
  };
}

function stallText(cell: CellView): Text {
  if (cell.medianSeconds === null) return 'no stall measured';
  const pValue = cell.judged.shift?.pValue ?? null;
  return [
    ['median stall ', styled('amount', shortSeconds(cell.medianSeconds)), `, ${stallBefore(cell)}`],
    pValue !== null && only('page', soft(pValue < 0.0001 ? ' p < 0.0001' : ` p = ${pValue.toFixed(4)}`)),
  ];
}

export function detailText({ label, message, weight, runs = [] }: Detail, cell: CellView): Text {
  const links = runs.map((id) => {
    const run = cell.runs.find(({ attempt }) => attempt.run === id);
    return run === undefined ? code(id) : runLink(run);
  });
  const where = links.length > 0 && only('page', soft([' in ', joined(links, ', ')]));
  return [tag(label, weight), except('page', ':'), ' ', styled('message', [message, where])];
}
