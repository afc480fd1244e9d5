import { phaseLabel } from '../../lab/results/phases.ts';
import type { Sweep, SweptWindow } from './sweep.ts';
import { shortSeconds } from '../../lab/results/figures.ts';

export const differingPhasesTitle = 'Phases that differ (medians)';

/** Runs with the same settings often differ by less. */
const leastDifferenceSeconds = 1;

/**
 * Returns a table of the phases whose length differs between the combinations, or nothing if none does. The
 * stalls alone can hide the effect of a setting: clients that retry at intervals wait longer if the service
 * is back sooner.
 * @param none the mark for a figure that does not exist
 */
export function differingPhases(
  { axes, cells }: Sweep,
  windowName: string,
  none: string,
): { head: string[]; rows: string[][] } | undefined {
  const windows = cells.map((cell) => cell.windows.find(({ name }) => name === windowName));
  const measured = windows.filter((each) => each !== undefined).filter((each) => each.measured.length > 0);
  const allPhases = new Set(measured.flatMap(({ phases }) => phases.map(({ name }) => name)));
  const differing = [...allPhases].filter((phase) => differs(phase, measured));
  if (differing.length === 0) return undefined;
  return {
    head: [...axes.map(({ name }) => name), ...differing.map(phaseLabel)],
    rows: cells.map((cell, i) => [
      ...axes.map(({ name }) => String(cell.at[name] ?? '')),
      ...differing.map((phase) => medianText(phase, windows[i]) ?? none),
    ]),
  };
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
