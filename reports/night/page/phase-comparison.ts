import { shortSeconds, sum } from '../../../lab/results/figures.ts';
import { phaseColour, phaseLabel } from '../../../lab/results/phases.ts';
import { figure, note, section } from '../../document/blocks.ts';
import type { Content, Text } from '../../document/model.ts';
import { numeric, table } from '../../document/table.ts';
import { code, dash, sign, tag } from '../../document/text.ts';
import { exactSeconds, signedSeconds } from '../../shared/figures.ts';
import { h, type Html } from '../../shared/html.ts';
import { phaseChanges, phaseMedians, type PhaseChange } from '../phases.ts';
import type { CellView } from '../view.ts';

const howToRead =
  'Medians of each phase over the runs in which its end was observed; they need not add up to the median stall. A dash means that the phase was not observed.';

/**
 * The phases before and tonight as two bars with the same scale, and as a table that marks the largest
 * change.
 */
export function phaseComparison(cell: CellView): Content {
  const tonight = cell.measured.flatMap(({ summary }) => summary ?? []);
  const changes = phaseChanges(phaseMedians(cell.history), phaseMedians(tonight));
  if (changes.length === 0) return [];
  if (changes.every(({ differenceSeconds }) => differenceSeconds === 0))
    return note('Every phase took as long as before.');
  const longest = Math.max(sumOf(changes, 'beforeSeconds'), sumOf(changes, 'nowSeconds'));
  const bars = [
    bar('Before', changes, 'beforeSeconds', longest),
    bar('Tonight', changes, 'nowSeconds', longest),
  ];
  const phases = table(
    `Phases of ${cell.cell.scenario} on ${cell.row}`,
    ['Phase', ...['Before', 'Tonight', 'Change'].map(numeric), { head: 'Governed by', look: 'governed' }],
    changes.map((change, i) => phaseRow(change, i, change.name === cell.judged.phase?.name)),
    { look: 'phase-table', namesCells: true },
  );
  return section('Phases', [longest > 0 && bars.map(figure), phases, note(howToRead)]);
}

function phaseRow(change: PhaseChange, i: number, hasChangedMost: boolean): Text[] {
  const { name, beforeSeconds, nowSeconds, differenceSeconds, governedBy } = change;
  const key = sign(String(i + 1), `key p${phaseColour(name)}`);
  return [
    [key, phaseLabel(name), hasChangedMost && [' ', tag('changed most', 'grown')]],
    beforeSeconds === null ? dash : exactSeconds(beforeSeconds),
    nowSeconds === null ? dash : exactSeconds(nowSeconds),
    differenceSeconds === null ? dash : signedSeconds(differenceSeconds),
    code(governedBy),
  ];
}

type Side = 'beforeSeconds' | 'nowSeconds';

function bar(name: string, changes: readonly PhaseChange[], side: Side, longest: number): Html {
  const total = sumOf(changes, side);
  if (total === 0)
    return h`<div class="row bars"><div class="label">${name}</div><p class="note">nothing observed</p></div>`;
  const phases = changes.flatMap(({ name: phase, [side]: seconds }, i) =>
    seconds === null ? [] : { phase, seconds, i, text: `${phaseLabel(phase)} ${shortSeconds(seconds)}` },
  );
  const parts = phases.map(
    ({ phase, seconds, i, text }) =>
      seconds > 0 &&
      h`<span class="part p${phaseColour(phase)}" style="${`flex-grow:${((seconds / total) * 1000).toFixed(3)}`}" title="${text}"><b>${i + 1}</b><i>${phaseLabel(phase)}</i></span>`,
  );
  return h`<div class="row bars"><div class="label">${name}</div><div class="bar" role="img" aria-label="${name}: ${phases.map(({ text }) => text).join(', ')}" style="${`width:${((total / longest) * 100).toFixed(2)}%`}">${parts}</div></div>`;
}

function sumOf(changes: readonly PhaseChange[], side: Side): number {
  return sum(changes.map((change) => change[side] ?? 0));
}
