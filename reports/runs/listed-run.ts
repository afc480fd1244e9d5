import type { RunRecord, Verdict } from '../../lab/results/record.ts';
import { worstOf } from '../../lab/results/record.ts';
import { counted } from '../../lab/util/counted.ts';
import { shortSeconds } from '../shared/figures.ts';
import { shownVerdict } from '../run/verdict.ts';

/** A run in a report of several runs. */
export interface ListedRun {
  record: RunRecord;
  /** Path of its own page, from the folder of the report. */
  page: string;
}

export const signs: Readonly<Record<Verdict, string>> = { pass: '✓', fail: '✕', unknown: '?' };

/** The verdict of several runs: the worst one. */
export function worstVerdict(runs: readonly ListedRun[]): Verdict {
  return (
    (['fail', 'unknown', 'pass'] as const).find((verdict) =>
      runs.some(({ record }) => shownVerdict(record) === verdict),
    ) ?? 'unknown'
  );
}

/** `5 runs: 4 pass, 1 fail. Writes stall for up to 13.3 s, in hard-halt on heartbeat-sarge.` */
export function runsSentence(runs: readonly ListedRun[]): string {
  const tally = (['pass', 'fail', 'unknown'] as const)
    .map(
      (verdict) => [runs.filter(({ record }) => shownVerdict(record) === verdict).length, verdict] as const,
    )
    .filter(([number]) => number > 0)
    .map(([number, verdict]) => `${number} ${verdict}`);
  const worst = worstOf(
    runs.map(({ record }) => ({ record, stallSeconds: worstOf(record.windows)?.stallSeconds ?? null })),
  );
  const stall =
    worst === undefined || (worst.stallSeconds ?? 0) < 1
      ? ''
      : ` Writes stall for up to ${shortSeconds(worst.stallSeconds ?? 0)}, in ${worst.record.scenario} on ${worst.record.stack}.`;
  return `${counted(runs.length, 'run')}: ${tally.join(', ')}.${stall}`;
}

/** The longest stall in words, with its window. */
export function stallText({ windows }: RunRecord): string {
  const worst = worstOf(windows);
  return worst === undefined ? '–' : `${shortSeconds(worst.stallSeconds ?? 0)} in ${worst.name}`;
}

/** Why a run did not pass, a line for each reason. */
export function reasonsOf({ broken, checks }: RunRecord): string[] {
  return broken === null
    ? checks
        .filter(({ verdict }) => verdict !== 'pass')
        .map(({ name, verdict, message }) => `${name}: ${verdict}, ${message}`)
    : [broken];
}
