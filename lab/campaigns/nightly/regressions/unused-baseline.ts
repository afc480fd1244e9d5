import { counted, listed } from '../../../util/text/counted.ts';
import type { CellFigures } from './night-figures.ts';

/**
 * Says why cells that have a baseline were not compared with it. If the seed or the kind of host changed every
 * night, all nights would otherwise pass as first nights, and nobody would learn why.
 * @returns a clause for each reason
 */
export function unusedBaselineClauses(cells: readonly CellFigures[]): string[] {
  const uncompared = cells.filter(({ runs, history }) => runs.length > 0 && history.length === 0);
  return [...otherSeedClause(uncompared), ...otherHostClause(uncompared)];
}

function otherSeedClause(cells: readonly CellFigures[]): string[] {
  const affected = cells.filter((cell) => {
    const seeds = acceptedOnSameHost(cell).map(({ seed }) => seed);
    return seeds.length > 0 && !cell.runs.some(({ seed }) => seeds.includes(seed));
  });
  if (affected.length === 0) return [];
  const newestSeeds = new Set(
    affected.map((cell) => String(acceptedOnSameHost(cell).at(-1)?.seed ?? 'none')),
  );
  return [
    `the baseline of ${counted(affected.length, 'cell')} was not used, because it has another seed (${listed([...newestSeeds])})`,
  ];
}

function otherHostClause(cells: readonly CellFigures[]): string[] {
  const affected = cells.filter(
    (cell) => cell.allAccepted.length > 0 && acceptedOnSameHost(cell).length === 0,
  );
  if (affected.length === 0) return [];
  const newestHosts = new Set(affected.flatMap(({ allAccepted }) => allAccepted.at(-1)?.hostClass ?? []));
  return [
    `the baseline of ${counted(affected.length, 'cell')} was not used, because it is from another kind of host (${listed([...newestHosts])})`,
  ];
}

function acceptedOnSameHost({ allAccepted, runs }: CellFigures): CellFigures['allAccepted'] {
  return allAccepted.filter(({ hostClass }) => hostClass === runs[0]?.hostClass);
}
