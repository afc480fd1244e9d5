import type { PhaseSummary, RunSummary } from '../../lab/results/run-summary.ts';
import { distributionOf } from '../../lab/util/distribution.ts';
import { thousandths } from '../../lab/util/statistics.ts';

/**
 * Returns the median of each phase of the first window, ignoring runs that missed its end. `governedBy` is
 * the last run's.
 */
export function phaseMedians(runs: readonly Pick<RunSummary, 'phases'>[]): PhaseSummary[] {
  const all = runs.flatMap(({ phases }) => phases);
  return [...Map.groupBy(all, ({ name }) => name)].map(([name, occurrences]) => ({
    name,
    seconds: distributionOf(occurrences.flatMap(({ seconds }) => seconds ?? []))?.median ?? null,
    governedBy: occurrences.at(-1)?.governedBy ?? null,
  }));
}

export interface PhaseChange {
  name: string;
  beforeSeconds: number | null;
  nowSeconds: number | null;
  /** null if either time is unknown, or if the hosts are not comparable. */
  differenceSeconds: number | null;
  /**
   * The setting that determines the phase's length: `deadtime=10`, or `deadtime=10, now deadtime=30` if it
   * has changed.
   */
  governedBy: string | null;
}

/**
 * Compares phases by name.
 * @param comparable false for different kinds of hosts, between which no difference is calculated
 */
export function phaseChanges(
  before: readonly PhaseSummary[],
  now: readonly PhaseSummary[],
  comparable = true,
): PhaseChange[] {
  const names = [...new Set([...now, ...before].map(({ name }) => name))];
  return names.map((name) => {
    const phaseBefore = before.find((phase) => phase.name === name);
    const phaseNow = now.find((phase) => phase.name === name);
    const beforeSeconds = phaseBefore?.seconds ?? null;
    const nowSeconds = phaseNow?.seconds ?? null;
    const isKnown = beforeSeconds !== null && nowSeconds !== null && comparable;
    const differenceSeconds = isKnown ? thousandths(nowSeconds - beforeSeconds) : null;
    const settings = new Set([phaseBefore, phaseNow].flatMap((phase) => phase?.governedBy ?? []));
    const governedBy = settings.size === 0 ? null : [...settings].join(', now ');
    return { name, beforeSeconds, nowSeconds, differenceSeconds, governedBy };
  });
}
