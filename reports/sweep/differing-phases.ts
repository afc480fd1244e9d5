import { phaseLabel } from '../../lab/results/phases.ts';
import { section } from '../document/blocks.ts';
import type { Content } from '../document/model.ts';
import { numeric, tableOf, type ColumnOf } from '../document/table.ts';
import { dash } from '../document/text.ts';
import type { Sweep, SweptCell, SweptWindow } from './sweep.ts';
import { shortSeconds } from '../../lab/results/figures.ts';

/** Runs with the same settings often differ by less. */
const leastDifferenceSeconds = 1;

/**
 * Returns a table of the phases whose length differs between the combinations, or nothing if none does. The
 * stalls alone can hide the effect of a setting: clients that retry at intervals wait longer if the service
 * is back sooner.
 */
export function differingPhases({ axes, cells }: Sweep, windowName: string): Content {
  const windowOf = (cell: SweptCell) => cell.windows.find(({ name }) => name === windowName);
  const measured = cells.flatMap((cell) => windowOf(cell) ?? []).filter((each) => each.measured.length > 0);
  const allPhases = new Set(measured.flatMap(({ phases }) => phases.map(({ name }) => name)));
  const columns = [...allPhases]
    .filter((phase) => differs(phase, measured))
    .map((phase): ColumnOf<SweptCell> => [
      numeric(phaseLabel(phase)),
      (cell) => medianText(phase, windowOf(cell)) ?? dash,
    ]);
  if (columns.length === 0) return [];
  const phases = tableOf(`Phases that differ in ${windowName}`, cells, [...axisColumns(axes), ...columns]);
  return section('Phases that differ (medians)', phases);
}

/** The columns that name a combination. */
export function axisColumns(axes: Sweep['axes']): ColumnOf<SweptCell>[] {
  return axes.map(({ name }, i) => [
    i === 0 ? name : { head: name, align: 'right' },
    ({ at }) => String(at[name] ?? ''),
  ]);
}

/** A phase that did not occur took no time. One whose end was not observed has no known length. */
function differs(phaseName: string, windows: readonly SweptWindow[]): boolean {
  const medians = windows.flatMap(({ phases }) => {
    const phase = phases.find(({ name }) => name === phaseName);
    return phase === undefined ? 0 : (phase.seconds?.median ?? []);
  });
  return Math.max(...medians) - Math.min(...medians) >= leastDifferenceSeconds;
}

function medianText(phaseName: string, window: SweptWindow | undefined): string | undefined {
  const phase = window?.phases.find(({ name }) => name === phaseName);
  if (phase === undefined) return undefined;
  if (phase.seconds === null) return 'not observed';
  const median = shortSeconds(phase.seconds.median);
  return phaseName === 'open' ? `≥ ${median}` : median;
}
