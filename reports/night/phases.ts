import type { RunSummary } from '../../lab/results/run-summary.ts';
import { distributionOf, thousandths } from '../../lab/util/statistics.ts';

export interface PhaseMedian {
  name: string;
  /** Median of the runs in which its end was observed, if any. */
  seconds: number | null;
  /** The setting that governs it in the last run, if any. */
  governedBy: string | null;
}

/** Returns the median of each phase in the first window, in order. */
export function phaseMedians(runs: readonly Pick<RunSummary, 'phases'>[]): PhaseMedian[] {
  const all = runs.flatMap(({ phases }) => phases);
  return [...new Set(all.map(({ name }) => name))].map((name) => {
    const own = all.filter((phase) => phase.name === name);
    return {
      name,
      seconds: distributionOf(own.flatMap(({ seconds }) => seconds ?? []))?.median ?? null,
      governedBy: own.at(-1)?.governedBy ?? null,
    };
  });
}

export interface PhaseChange {
  name: string;
  beforeSeconds: number | null;
  nowSeconds: number | null;
  /** null if one of them is unknown. */
  differenceSeconds: number | null;
  /** `deadtime=10`, or `deadtime=10, now deadtime=30` if it has changed. */
  governedBy: string | null;
}

/** Compares phases by name. */
export function phaseChanges(before: readonly PhaseMedian[], now: readonly PhaseMedian[]): PhaseChange[] {
  const names = [...new Set([...now, ...before].map(({ name }) => name))];
  return names.map((name) => {
    const was = before.find((phase) => phase.name === name);
    const is = now.find((phase) => phase.name === name);
    const beforeSeconds = was?.seconds ?? null;
    const nowSeconds = is?.seconds ?? null;
    return {
      name,
      beforeSeconds,
      nowSeconds,
      differenceSeconds:
        beforeSeconds === null || nowSeconds === null ? null : thousandths(nowSeconds - beforeSeconds),
      governedBy: governor(was?.governedBy ?? null, is?.governedBy ?? null),
    };
  });
}

function governor(before: string | null, now: string | null): string | null {
  if (before === null || now === null || before === now) return now ?? before;
  return `${before}, now ${now}`;
}
