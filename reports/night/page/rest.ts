import { shortSeconds } from '../../shared/figures.ts';
import { isVirtual } from '../../../lab/results/host-class.ts';
import { counted } from '../../../lab/util/counted.ts';
import { h, type Content, type Html } from '../../shared/html.ts';
import { table } from '../../run/html/facts.ts';
import { wallTime } from '../../run/html/head.ts';
import type { CellView, NightView } from '../view.ts';
import { signedPercent } from '../words.ts';
import { cellBadge, runList } from './findings.ts';

/** Runs without a measurement, and records that cannot be used. */
export function gapSection({ gaps }: NightView): Html {
  if (gaps.length === 0) return h``;
  return h`<section aria-labelledby="unmeasured"><h2 id="unmeasured">Not measured</h2>
${table(
  'Not measured',
  ['Cell or record', 'Runs', 'What happened', 'Why'],
  gaps.map(({ kind, name, runs, why }) => [name, runs || '–', kind, why]),
  { stacked: true },
)}</section>`;
}

/** All cells with their figures and runs. A cell that is described above links there. */
export function cellSection(view: NightView): Html {
  const described = new Set([...view.regressed, ...view.noticed]);
  const { cells } = view;
  if (cells.length === 0) return h``;
  return h`<section aria-labelledby="cells"><h2 id="cells">Every cell</h2>
<div class="scroll" role="region" tabindex="0" aria-labelledby="cells"><table class="cells" role="table">
<thead role="rowgroup"><tr role="row">${['Cell', 'Verdict', 'Tonight', 'Before', 'Change', 'Runs'].map(
    (name) => h`<th scope="col" role="columnheader">${name}</th>`,
  )}</tr></thead>
<tbody role="rowgroup">${cells.map(
    (
      cell,
    ) => h`<tr role="row"${!described.has(cell) && h` id="${cell.id}" tabindex="-1"`}><th scope="row" role="rowheader">${
      described.has(cell) ? h`<a href="${`#${cell.id}`}">${cell.cell.key}</a>` : cell.cell.key
    }</th>${rowCells(cell).map(
      ([name, content]) => h`<td role="cell" data-name="${name}">${content}</td>`,
    )}</tr>
`,
  )}</tbody></table></div></section>`;
}

function rowCells(cell: CellView): [string, Content][] {
  const { judged, medianSeconds, beforeSeconds } = cell;
  return [
    ['Verdict', cellBadge(cell)],
    ['Tonight', medianSeconds === null ? '–' : shortSeconds(medianSeconds)],
    [
      'Before',
      beforeSeconds === null
        ? 'no history'
        : `${shortSeconds(beforeSeconds)} (${counted(judged.before.length, 'run')})`,
    ],
    ['Change', judged.shift === null ? '–' : signedPercent(judged.shift.share)],
    ['Runs', runList(cell)],
  ];
}

/** Time, host, rules and settings of the night, and what changed since the accepted history. */
export function factSection(view: NightView): Html {
  const { night, judgement } = view.report;
  const { rules } = judgement;
  const asked = view.cells.filter(({ cell }) => Object.keys(cell.settings).length > 0);
  return h`<section aria-labelledby="facts"><h2 id="facts">About this night</h2>
${
  view.changes.length > 0 &&
  h`<h3>Changed since the accepted history</h3>${table(
    'Changed since the accepted history',
    ['What', 'Cells'],
    view.changes.map(({ change, cells }) => [
      h`<code>${change}</code>`,
      cells.length === view.cells.length ? 'all' : cells.map(({ cell }) => cell.key).join(', '),
    ]),
    { stacked: true },
  )}`
}
<h3>Facts</h3>${table(
    'Facts',
    ['What', 'Value'],
    [
      ['Night', night.id],
      ['Started', wallTime(night.startedAt)],
      ['Ended', night.endedAt === null ? 'unfinished' : wallTime(night.endedAt)],
      ['Kind of host', night.hostClass],
      ['Provider', night.provider],
      ['Seed', String(night.seed)],
      ...(night.shard === null ? [] : [['Shard', `${night.shard.index} of ${night.shard.of}`]]),
      ['Smallest regression', `${signedPercent(rules.shiftShare)} and ${shortSeconds(rules.shiftSeconds)}`],
      ...(isVirtual(night.hostClass)
        ? []
        : [
            ['False alarms', `${rules.falseAlarmsPerNight} per night`],
            ['History of a cell', `${rules.leastHistory} to ${rules.mostHistory} accepted runs`],
          ]),
      ...(rules.ignoredErrors.length === 0 ? [] : [['Ignored errors', rules.ignoredErrors.join(', ')]]),
    ],
  )}
${
  asked.length > 0 &&
  h`<h3>Changed settings</h3>${table(
    'Changed settings',
    ['Cell', 'Settings'],
    asked.map(({ cell }) => [
      cell.key,
      h`<code>${Object.entries(cell.settings)
        .map(([name, value]) => `${name}=${String(value)}`)
        .join(' ')}</code>`,
    ]),
    { stacked: true },
  )}`
}</section>`;
}
