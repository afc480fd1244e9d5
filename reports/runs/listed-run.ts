import { worstOf, type RunRecord, type Verdict, type Window } from '../../lab/results/record.ts';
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
  // A stall that never ended is worse than any that did.
  const stuck = runs.filter(({ record }) => record.windows.some(isStallUnfinished));
  const worst = worstOf(
    (stuck.length > 0 ? stuck : runs).map(({ record }) => ({
      record,
      stallSeconds: worstWindow(record)?.stallSeconds ?? null,
    })),
  );
  const bound = stuck.length > 0 ? 'at least' : 'up to';
  const verdicts = `${counted(runs.length, 'run')}: ${tally.join(', ')}.`;
  if (worst === undefined || (worst.stallSeconds ?? 0) < 1) return verdicts;
  return `${verdicts} Writes stall for ${bound} ${shortSeconds(worst.stallSeconds ?? 0)}, in ${worst.record.scenario} on ${worst.record.stack}.`;
}

const worstWindow = ({ windows }: RunRecord): Window | undefined =>
  worstOf(windows.filter(isStallUnfinished)) ?? worstOf(windows);

/** The longest stall in words, with its window. Also names another window whose stall never ended. */
export function stallText({ windows }: RunRecord): string {
  const [worst, stuck] = [worstOf(windows), windows.find(isStallUnfinished)];
  if (worst === undefined) return '–';
  const text = `${shortSeconds(worst.stallSeconds ?? 0)} in ${worst.name}`;
  if (isStallUnfinished(worst)) return `at least ${text}`;
  return stuck === undefined ? text : `${text}; the stall in ${stuck.name} never ended`;
}

/** Why a run did not pass, a line for each reason. */
export function reasonsOf({ broken, checks }: RunRecord): string[] {
  if (broken !== null) return [broken];
  return checks
    .filter(({ verdict }) => verdict !== 'pass')
    .map(({ name, verdict, message }) => `${name}: ${verdict}, ${message}`);
}
