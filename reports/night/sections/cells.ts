import { shortSeconds } from '../../../lab/results/figures.ts';
import { counted } from '../../../lab/util/text/counted.ts';
import { list, section } from '../../document/blocks.ts';
import { only } from '../../document/formats.ts';
import type { Content, List, Row, Text } from '../../document/model.ts';
import { table } from '../../document/table.ts';
import { dash, link, soft, verdictBadge, withTooltip } from '../../document/text.ts';
import { errorList } from '../../run/verdict.ts';
import { signedPercent } from '../../shared/figures.ts';
import { runName, verdictWords, type CellView, type NightView, type RunView } from '../view.ts';

export function gapSection({ gaps }: NightView): Content {
  return section('Not measured', list(gaps, { look: 'spaced' }), { id: 'unmeasured' });
}

/** All cells with their figures and runs. A cell that has a card above links to it. */
export function cellSection({ cells, regressed, noticed }: NightView): Content {
  const withCard = new Set([...regressed, ...noticed]);
  const columns = ['Cell', 'Verdict', 'Tonight', 'Before', 'Change', 'Runs'];
  const rows = cells.map((cell) => cellRow(cell, withCard.has(cell)));
  const all = table('Every cell', columns, rows, { look: 'cells', namesCells: true });
  return only('page', section('Every cell', all, { id: 'cells' }));
}

function cellRow(cell: CellView, hasCard: boolean): Row {
  const { id, judged, medianSeconds, beforeSeconds } = cell;
  const runsBefore = counted(judged.before.length, 'run');
  return {
    id: hasCard ? undefined : id,
    cells: [
      hasCard ? link(`#${id}`, cell.cell.key) : cell.cell.key,
      verdictWords[judged.verdict],
      medianSeconds === null ? dash : shortSeconds(medianSeconds),
      beforeSeconds === null ? 'no history' : `${shortSeconds(beforeSeconds)} (${runsBefore})`,
      judged.shift === null ? dash : signedPercent(judged.shift.share),
      runList(cell),
    ],
  };
}

export function runList({ runs }: CellView): List {
  return list(runs.length === 0 ? [soft('None.')] : runs.map(runText), { look: 'runs' });
}

function runText(run: RunView): Text {
  const stall = run.summary?.stallSeconds ?? null;
  const measured = stall === null ? 'no stall measured' : shortSeconds(stall);
  const found = run.attempt.outcome === 'infrastructure' ? 'not measured' : measured;
  return [runLink(run), ` ${found} `, verdictBadge(run.verdict), ' ', soft(failuresOf(run).join('; '))];
}

function failuresOf({ summary }: RunView): string[] {
  if (summary === null) return ['its record is missing'];
  const errors = errorList(summary.errors);
  const { broken, lost, damaged, lock, failed } = summary;
  return [
    ...(broken === null ? [] : [broken]),
    ...(lost ? [`${counted(lost, 'write')} lost`] : []),
    ...(damaged ? [`${counted(damaged, 'write')} damaged`] : []),
    ...(lock === 'lost' ? ['a client lost its NFS lock'] : []),
    ...(errors === '' ? [] : [errors]),
    ...(broken === null ? failed.map(({ name, message }) => `${name}: ${message}`) : []),
  ];
}

export function runLink(run: RunView): Text {
  return withTooltip(run.attempt.run, run.page === null ? runName(run) : link(run.page, runName(run)));
}
