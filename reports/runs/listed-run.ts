import { worstOf, type RunRecord, type Verdict } from '../../lab/results/record.ts';
import { counted } from '../../lab/util/counted.ts';
import { shortSeconds } from '../shared/figures.ts';
import { countVerdicts, isStallUnfinished } from '../run/verdict.ts';

/** A run in a report of several runs. */
export interface ListedRun {
  record: RunRecord;
  /** The path of the run's page, relative to the folder of the report. */
  page: string;
}

export function worstVerdict(runs: readonly ListedRun[]): Verdict {
  const counts = countVerdicts(runs.map(({ record }) => record));
  return (['fail', 'unknown', 'pass'] as const).find((verdict) => counts[verdict] > 0) ?? 'unknown';
}

/** `5 runs: 4 pass, 1 fail. Writes stall for up to 13.3 s, in hard-halt on heartbeat-sarge.` */
export function runsSentence(runs: readonly ListedRun[]): string {
  const counts = Object.entries(countVerdicts(runs.map(({ record }) => record)));
  const tally = counts.flatMap(([verdict, number]) => (number === 0 ? [] : `${number} ${verdict}`));
  const worst = worstOf(
    runs.map(({ record }) => ({ record, stallSeconds: worstOf(record.windows)?.stallSeconds ?? null })),
  );
  const bound = runs.some(({ record }) => record.windows.some(isStallUnfinished)) ? 'at least' : 'up to';
  const stall =
    worst === undefined || (worst.stallSeconds ?? 0) < 1
      ? ''
      : ` Writes stall for ${bound} ${shortSeconds(worst.stallSeconds ?? 0)}, in ${worst.record.scenario} on ${worst.record.stack}.`;
  return `${counted(runs.length, 'run')}: ${tally.join(', ')}.${stall}`;
}

/** The longest stall in words, with its window. */
export function stallText({ windows }: RunRecord): string {
  const worst = worstOf(windows);
  const bound = windows.some(isStallUnfinished) ? 'at least ' : '';
  return worst === undefined ? '–' : `${bound}${shortSeconds(worst.stallSeconds ?? 0)} in ${worst.name}`;
}

/** Why a run did not pass, a line for each reason. */
export function reasonsOf({ broken, checks }: RunRecord): string[] {
  return broken === null
    ? checks
        .filter(({ verdict }) => verdict !== 'pass')
        .map(({ name, verdict, message }) => `${name}: ${verdict}, ${message}`)
    : [broken];
}
